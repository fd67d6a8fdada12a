using Akka.Configuration;
using Akka.Hosting;
using Akka.Smr.Hosting;
using Akka.Smr.Hosting.Defaults;
using Akka.Smr.Hosting.Startup;
using Akka.Smr.Topics.Clients;
using Akka.Smr.Topics.Model;

namespace Akka.Smr.Topics.Hosting;

/// <summary>Akka.Hosting extensions for replicated topics.</summary>
public static class ReplicatedTopicsHostingExtensions
{
    // Kafka's clients send batches of up to 1 MiB, and a batch must fit one frame.
    private static readonly Config Frames = ConfigurationFactory.ParseString("""
        akka.remote.dot-netty.tcp {
          maximum-frame-size = 1100 KiB
          send-buffer-size = 2200 KiB
          receive-buffer-size = 2200 KiB
        }
        """);

    /// <summary>
    /// Adds the group of topics named "topics". Make the same call on all nodes: a node whose address is not among the members starts only
    /// a proxy. It raises Akka.Remote's frame size to 1100 KiB unless the application sets one. All nodes need the same frame size.
    /// </summary>
    /// <param name="builder">The builder.</param>
    /// <param name="configure">Sets the options. Values in HOCON under <c>akka.smr.groups.topics</c> need not be repeated.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithReplicatedTopics(
        this AkkaConfigurationBuilder builder, Action<ReplicatedActorOptions>? configure = null) =>
        builder.WithReplicatedTopics(ReplicatedTopics.DefaultName, configure);

    /// <summary>Adds a group of topics with its own name.</summary>
    /// <param name="builder">The builder.</param>
    /// <param name="name">The group's name: up to 64 letters, digits, '-', '_' and '.'.</param>
    /// <param name="configure">Sets the options. Values in HOCON under <c>akka.smr.groups.NAME</c> need not be repeated.</param>
    /// <returns>The same builder.</returns>
    /// <exception cref="InvalidOperationException">The builder already has a group of topics with this name.</exception>
    public static AkkaConfigurationBuilder WithReplicatedTopics(
        this AkkaConfigurationBuilder builder, string name, Action<ReplicatedActorOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var options = new ReplicatedActorOptions();
        configure?.Invoke(options);
        var section = new HoconSection(TopicsSettings.Path);
        section.Add("groups", builder.AddPackageGroup(TopicGroups.Kind, name, options));
        FallbackConfig.AddTo(builder, Frames);
        return builder.AddHocon(section.ToConfig(), HoconAddMode.Prepend)
            .AddHocon(TopicsSettings.Reference, HoconAddMode.Append)
            .StartActors((system, _) => Task.Run(() => TopicGroups.Of(system).Gateway(name)));
    }
}
