using System.Collections.Concurrent;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote.Sockets;
using Akka.Smr.Node.Validation;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Tests.Remoting;
using Akka.Smr.Transport.Addressing;
using Xunit;

namespace Akka.Smr.Tests.Configuration;

/// <summary>A node says what the defaults have changed, and names the setting if that harms the application.</summary>
public sealed class DefaultsReportTests : RemotingTest
{
    private const string Internal = "akka.actor.internal-dispatcher";

    [Fact]
    public async Task Node_logs_the_defaults_that_are_in_effect_once()
    {
        var system = Start("akka { loglevel = INFO, remote.retry-gate-closed-for = 1 s }");
        var lines = new ConcurrentQueue<Info>();
        system.EventStream.Subscribe<Info>(Record(system, lines));

        Smr.Get(system);
        Smr.Get(system);
        system.Log.Info("end");

        await Polling.Until("the last line", () => lines.Any(static line => $"{line.Message}" == "end"));
        var report = Assert.Single(
            lines.Select(static line => $"{line.Message}"), static line => line.Contains("has changed", StringComparison.Ordinal));
        Assert.Contains("akka.remote.use-passive-connections = \"off\"", report, StringComparison.Ordinal);
        Assert.Contains("akka.remote.dot-netty.tcp.applied-adapters = [check-address]", report, StringComparison.Ordinal);
        Assert.DoesNotMatch("retry-gate-closed-for|acceptable-heartbeat-pause|cluster", report);
    }

    [Fact]
    public void Report_has_the_pause_of_the_socket_transport_and_no_setting_of_unused_remoting()
    {
        var config = SocketTransport.Selection.WithFallback(SmrDefaults.Config);

        Assert.Contains($"{HeartbeatPause.Key} = 10000 ms", DefaultsReport.Changes(config, usesRemoting: true, usesCluster: true));
        Assert.All(
            DefaultsReport.Changes(config, usesRemoting: false, usesCluster: false),
            static change => Assert.StartsWith("akka.actor.", change, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("acceptable-heartbeat-pause = 2 s", true)]
    [InlineData("acceptable-heartbeat-pause = 3 s", false)]
    [InlineData("acceptable-heartbeat-pause = 2 s, heartbeat-interval = 1 s", false)]
    public void Pause_that_only_works_with_the_interval_of_Akka_causes_a_warning(string own, bool warns)
    {
        var config = ConfigurationFactory.ParseString($"akka.remote.transport-failure-detector {{ {own} }}");

        Assert.Equal(warns, DefaultsReport.HeartbeatWarning(config.WithFallback(SmrDefaults.Config)) is not null);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Blocked_internal_dispatcher_causes_a_warning_that_names_its_settings()
    {
        var system = Start($"{Internal}.dedicated-thread-pool.thread-count = 1");
        var warnings = WarningsOf(system);
        Smr.Get(system);
        var released = new TaskCompletionSource();
        system.Dispatchers.Lookup(Internal).Schedule(() => released.Task.Wait());

        try
        {
            await Polling.Until("the warning", () => Has(warnings, $"{Internal}.executor = default-executor"), WaitTimeout);
            Assert.False(Has(warnings, "default-remote-dispatcher"));
        }
        finally
        {
            released.SetResult();
        }
    }

    [Fact]
    public async Task Dispatcher_that_runs_its_tasks_causes_no_warning()
    {
        var dispatcher = Start($"{Internal}.dedicated-thread-pool.thread-count = 1").Dispatchers.Lookup(Internal);
        List<string> warnings = [];
        var watch = new BlockedDispatcherWatch(dispatcher, warnings.Add);

        for (var i = 0; i < 5; i++)
        {
            watch.Check();
            var ran = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            dispatcher.Schedule(ran.SetResult);
            await ran.Task.WaitAsync(WaitTimeout);
        }

        Assert.Empty(warnings);
    }
}
