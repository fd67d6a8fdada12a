using Akka.Actor;

namespace Akka.Smr.Coordination;

/// <summary>
/// The extension id. <c>akka.extensions = ["Akka.Smr.Coordination.CoordinationProvider, Akka.Smr.Coordination"]</c> starts the extension
/// with the actor system, which members of its group should do.
/// </summary>
public sealed class CoordinationProvider : ExtensionIdProvider<Coordination>
{
    /// <inheritdoc />
    public override Coordination CreateExtension(ExtendedActorSystem system) => new(system);
}
