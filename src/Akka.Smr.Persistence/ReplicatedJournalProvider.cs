using Akka.Actor;

namespace Akka.Smr.Persistence;

/// <summary>
/// The extension id. <c>akka.extensions = ["Akka.Smr.Persistence.ReplicatedJournalProvider, Akka.Smr.Persistence"]</c> starts the journals
/// with the actor system.
/// </summary>
public sealed class ReplicatedJournalProvider : ExtensionIdProvider<ReplicatedJournal>
{
    /// <inheritdoc />
    public override ReplicatedJournal CreateExtension(ExtendedActorSystem system) => new(system);
}
