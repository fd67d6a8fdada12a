using Akka.Actor;

namespace Akka.Smr.Topics;

/// <summary>
/// The extension id. <c>akka.extensions = ["Akka.Smr.Topics.ReplicatedTopicsProvider, Akka.Smr.Topics"]</c> starts the topics with the
/// actor system.
/// </summary>
public sealed class ReplicatedTopicsProvider : ExtensionIdProvider<ReplicatedTopics>
{
    /// <inheritdoc />
    public override ReplicatedTopics CreateExtension(ExtendedActorSystem system) => new(system);
}
