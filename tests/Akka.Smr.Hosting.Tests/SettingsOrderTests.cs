using Akka.Cluster.Hosting;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Hosting;
using Akka.Persistence.Hosting;
using Akka.Remote.Hosting;
using Xunit;

namespace Akka.Smr.Hosting.Tests;

/// <summary>Checks that the plugin's defaults apply and that application settings override them, in any order of builder calls.</summary>
[Trait("Category", "Slow")]
public sealed class SettingsOrderTests
{
    private const string Gate = "akka.remote.retry-gate-closed-for";

    private static readonly Config Own = ConfigurationFactory.ParseString($"{Gate} = 2 s");

    /// <summary>Other builder calls that an application may make, each with its own defaults.</summary>
    private static void Others(AkkaConfigurationBuilder akka) => akka
        .WithClustering(new ClusterOptions { Roles = ["bank"] })
        .WithDistributedPubSub("")
        .WithShardingDistributedData(_ => { })
        .WithInMemoryJournal()
        .WithInMemorySnapshotStore();

    private static void Ours(AkkaConfigurationBuilder akka) =>
        akka.WithReplicatedActor<Account>("accounts", options => options.DataFolder = "unused");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Defaults_apply_regardless_of_the_order_of_other_builder_calls(bool isFirst)
    {
        var config = ConfigOf(isFirst ? akka => { Ours(akka); Others(akka); } : akka => { Others(akka); Ours(akka); });
        var defaults = Leaves(SmrDefaults.Config.Root, "").ToList();
        Assert.NotEmpty(defaults);
        Assert.Equal(defaults, defaults.Select(leaf => (leaf.Path, config.GetString(leaf.Path))));
        Assert.Equal(["check-address"], config.GetStringList("akka.remote.dot-netty.tcp.applied-adapters"));
    }

    [Theory]
    [InlineData(HoconAddMode.Append)]
    [InlineData(HoconAddMode.Prepend)]
    public void Application_HOCON_overrides_a_default_list(HoconAddMode mode)
    {
        var config = ConfigOf(akka =>
        {
            Ours(akka);
            akka.AddHocon("akka.remote.dot-netty.tcp.applied-adapters = [trttl]", mode);
        });

        Assert.Equal(["trttl"], config.GetStringList("akka.remote.dot-netty.tcp.applied-adapters"));
        Assert.True(config.HasPath("akka.remote.adapters.check-address"));
    }

    [Theory]
    [InlineData(false, HoconAddMode.Append)]
    [InlineData(false, HoconAddMode.Prepend)]
    [InlineData(true, HoconAddMode.Append)]
    [InlineData(true, HoconAddMode.Prepend)]
    public void Application_HOCON_overrides_the_defaults(bool isAfter, HoconAddMode mode)
    {
        var config = ConfigOf(akka =>
        {
            if (!isAfter)
                akka.AddHocon(Own, mode);
            Ours(akka);
            akka.WithReplicatedActorProxy<string>("others");
            if (isAfter)
                akka.AddHocon(Own, mode);
            Others(akka);
        });
        Assert.Equal("2 s", config.GetString(Gate));
        Assert.Equal(TimeSpan.FromSeconds(2), config.GetTimeSpan(Gate));
    }

    [Fact]
    public void Options_of_other_packages_override_the_defaults()
    {
        var detector = new DeadlineFailureDetectorOptions { HeartbeatInterval = TimeSpan.FromSeconds(3) };
        var config = ConfigOf(
            akka =>
            {
                Ours(akka);
                akka.WithRemoting(new RemoteOptions { HostName = "127.0.0.1", Port = 0, TransportFailureDetector = detector });
            });
        Assert.Equal(TimeSpan.FromSeconds(3), config.GetTimeSpan("akka.remote.transport-failure-detector.heartbeat-interval"));
        Assert.Equal("120000 ms", config.GetString("akka.remote.transport-failure-detector.acceptable-heartbeat-pause"));
    }

    [Theory]
    [InlineData(false, "", true, false)]
    [InlineData(true, "", false, true)]
    [InlineData(true, "akka.smr.low-latency-gc = off", false, false)]
    public void Process_defaults_apply_only_with_their_call_and_yield_to_later_HOCON(bool calls, string own, bool hook, bool lowLatency)
    {
        var config = ConfigOf(akka =>
        {
            Ours(calls ? akka.WithSmrProcessDefaults() : akka);
            Others(akka);
            akka.AddHocon(own, HoconAddMode.Append);
        });

        Assert.Equal(hook, config.GetBoolean("akka.coordinated-shutdown.run-by-clr-shutdown-hook"));
        Assert.Equal(lowLatency, config.GetBoolean("akka.smr.low-latency-gc", false));
    }

    private static Config ConfigOf(Action<AkkaConfigurationBuilder> configure)
    {
        using var host = TestHosts.Build(FreePorts.Take(1)[0], akka =>
        {
            configure(akka);

            // The shutdown would wait for its timeout to leave a cluster that the node has never joined.
            akka.AddHocon("akka.coordinated-shutdown.run-by-actor-system-terminate = off", HoconAddMode.Prepend);
        });
        var system = host.System();
        var config = system.Settings.Config;
        system.Terminate().Wait(Polling.DefaultTimeout);
        return config;
    }

    private static IEnumerable<(string Path, string Value)> Leaves(HoconValue value, string path) => value.GetObject() is { } section
        ? section.Items.SelectMany(child => Leaves(child.Value, path.Length == 0 ? child.Key : $"{path}.{child.Key}"))
        : [(path, value.GetString())];
}
