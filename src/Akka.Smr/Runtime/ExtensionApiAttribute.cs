namespace Akka.Smr.Runtime;

/// <summary>
/// Marks an internal type as part of the seam on which other packages are built. Apart from these types, Akka.Smr.Aggregates may use only
/// the runtime, model and protocol layers. <c>tests/Akka.Smr.Packages.Tests/Seam.txt</c> lists what each package uses.
/// </summary>
/// <remarks>
/// The entry points are the <c>Extensibility</c> layer, <c>StateMachineApi</c> to define a state machine, <c>ProxyApi</c> to send requests
/// from an actor, and <c>UnreplicatedMachine</c> to run a state machine in a test. The other marked types are those that a package
/// implements or exchanges with them. Prefer a new member of an entry point to marking another type.
/// </remarks>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct | AttributeTargets.Interface | AttributeTargets.Enum, Inherited = false)]
internal sealed class ExtensionApiAttribute : Attribute;
