using Akka.Hosting;
using Akka.Smr.Topics.Kafka.Settings;

namespace Akka.Smr.Topics.Kafka;

/// <summary>Adds the listener to an application that uses Akka.Hosting.</summary>
public static class KafkaHostingExtensions
{
    /// <summary>Starts the <see cref="KafkaListener"/> with the actor system. Its settings are in <c>akka.smr.topics.kafka</c>.</summary>
    /// <param name="builder">The builder.</param>
    /// <param name="port">The port; null for the configured one, which is 9092 by default.</param>
    public static AkkaConfigurationBuilder WithKafkaListener(this AkkaConfigurationBuilder builder, int? port = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        if (port is not null)
            builder.AddHocon(FormattableString.Invariant($"{KafkaSettings.Path}.port = {port}"), HoconAddMode.Prepend);
        return builder.StartActors(static (system, _) => { KafkaListener.Get(system); });
    }
}
