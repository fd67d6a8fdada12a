using Akka.Actor;

namespace Akka.Smr.Topics.Kafka;

/// <summary>
/// The extension id. <c>akka.extensions = ["Akka.Smr.Topics.Kafka.KafkaListenerProvider, Akka.Smr.Topics.Kafka"]</c> starts the listener
/// with the actor system.
/// </summary>
public sealed class KafkaListenerProvider : ExtensionIdProvider<KafkaListener>
{
    /// <inheritdoc />
    public override KafkaListener CreateExtension(ExtendedActorSystem system) => new(system, "kafka", system.Settings.Config);
}
