namespace Akka.Smr.Runtime;

/// <summary>
/// Marks an internal type as part of the interface on which Akka.Smr.Aggregates is built. Apart from these types, that package may use only
/// the runtime, model and protocol layers. A test of the package enforces this.
/// </summary>
/// <remarks>
/// The interface has three entry points: <c>StateMachineApi</c> to define a state machine and access its timers, effects and sessions,
/// <c>ProxyApi</c> to send requests to a group, and <c>UnreplicatedMachine</c> to run a state machine in a test. The other marked types are
/// those that the package implements or exchanges with them. Local replicas are managed through the internal members of <c>Smr</c>.
/// Prefer a new member of an entry point to marking another type.
/// </remarks>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct | AttributeTargets.Interface | AttributeTargets.Enum, Inherited = false)]
internal sealed class ExtensionApiAttribute : Attribute;
