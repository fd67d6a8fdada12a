using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Dispatch;
using Akka.Remote;
using Akka.Smr.Node.Validation;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Tests.Groups;
using Xunit;

namespace Akka.Smr.Tests.Configuration;

/// <summary>The defaults change only what the manual lists, and leave the application's own choices alone.</summary>
[Hazard(87)]
public sealed class DefaultsTests : IAsyncLifetime
{
    private const string Internal = "akka.actor.internal-dispatcher";
    private const string Remoting = "akka.remote.default-remote-dispatcher";
    private const string Breaker = "circuit-breaker.call-timeout";

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    private static readonly Config AkkaDefaults = ConfigurationFactory.Default()
        .WithFallback(ConfigurationFactory.FromResource<RemoteSettings>("Akka.Remote.Configuration.Remote.conf"))
        .WithFallback(ConfigurationFactory.FromResource<Akka.Cluster.Cluster>("Akka.Cluster.Configuration.Cluster.conf"))
        .WithFallback(Persistence.Persistence.DefaultConfig());

    private ActorSystem? _system;

    [Fact]
    public void The_manual_lists_every_changed_setting_with_both_values()
    {
        var filter = (Plugin: "journal", Key: "replay-filter.mode", Value: "fail");
        var expected = Leaves(SmrDefaults.Config.Root, "")
            .Select(key => Row(key, Text(AkkaDefaults, key), Text(SmrDefaults.Config, key)))
            .Concat(InstanceDefaults.Breakers.Append(filter).Select(setting => Row(
                $"akka.persistence.smr.NAME.{setting.Plugin}.{setting.Key}",
                AkkaDefaults.GetString($"akka.persistence.{setting.Plugin}-plugin-fallback.{setting.Key}"),
                setting.Value)))
            .Concat(((string[])["akka.smr.hand-over-timeout", "akka.smr.stop-snapshot-timeout"])
                .Select(key => Row(key, null, SmrSettings.Reference.GetString(key))));

        var listed = File.ReadLines(Path.Combine(Path.GetDirectoryName(SourceFile())!, "../../../docs/reference/configuration.md"))
            .SkipWhile(line => line != "## What the defaults change")
            .Where(line => line.StartsWith("| `akka.", StringComparison.Ordinal))
            .Select(line => string.Join('|', line.Split('|')[1..4]).Trim());
        Assert.Equal(expected.Order(StringComparer.Ordinal), listed.Order(StringComparer.Ordinal));

        static string Row(string key, string? akka, string? own) => $"`{key}` | {Cell(akka)} | {Cell(own)}";
        static string? Text(Config config, string key) => SmrDefaults.Config.GetValue(key).IsString()
            ? config.GetString(key)
            : $"[{string.Join(", ", config.GetStringList(key))}]";
        static string Cell(string? value) => value switch { null => "none", "" => "empty", _ => $"`{value}`" };
    }

    [Fact]
    public async Task A_group_changes_its_own_plugin_instances_and_no_other_persistence_setting()
    {
        var config = await StartGroup("");

        Assert.All(
            Leaves(AkkaDefaults.GetValue("akka.persistence"), "akka.persistence")
                .Where(key => key is not "akka.persistence.snapshot-store.plugin"),
            key => Assert.Equal(AkkaDefaults.GetString(key), config.GetString(key)));
        Assert.False(config.HasPath($"akka.persistence.journal.inmem.{Breaker}"));
        Assert.False(config.HasPath("akka.persistence.journal.inmem.replay-filter"));
        Assert.Equal("fail", config.GetString("akka.persistence.smr.bank.journal.replay-filter.mode"));
        Assert.Equal("3 s", config.GetString($"akka.persistence.smr.bank.journal.{Breaker}"));
        Assert.Equal("1 s", config.GetString("akka.persistence.smr.bank.snapshot-store.circuit-breaker.reset-timeout"));
    }

    [Theory]
    [InlineData("akka.persistence.journal-plugin-fallback")]
    [InlineData("akka.persistence.journal.inmem")]
    [InlineData("akka.persistence.smr.bank.journal")]
    public async Task A_circuit_breaker_setting_of_the_application_applies_to_groups(string section)
    {
        var config = await StartGroup($"{section}.{Breaker} = 45 s");

        var effective = config.GetConfig("akka.persistence.smr.bank.journal")
            .WithFallback(config.GetConfig("akka.persistence.journal-plugin-fallback"));
        Assert.Equal(("45 s", "3"), (effective.GetString(Breaker), effective.GetString("circuit-breaker.max-failures")));
    }

    [Theory]
    [InlineData(Internal, "default-executor")]
    [InlineData(Remoting, "thread-pool-executor")]
    [InlineData(SmrDispatchers.StateMachines, "default-executor")]
    public async Task An_executor_of_the_application_is_used(string dispatcher, string executor)
    {
        var system = Start($"{dispatcher}.executor = {executor}");
        Smr.Get(system);

        Assert.True(await On(system.Dispatchers.Lookup(dispatcher), static () => Thread.CurrentThread.IsThreadPoolThread));
        Assert.False(await On(system.Dispatchers.Lookup(SmrDispatchers.Replicas), static () => Thread.CurrentThread.IsThreadPoolThread));
    }

    /// <summary>This executor runs its first round of work on a dedicated thread, so the kind of thread does not identify it.</summary>
    [Fact]
    public async Task A_channel_executor_of_the_application_is_used()
    {
        var system = Start($"{Internal}.executor = channel-executor");
        Smr.Get(system);
        var channel = ChannelTaskScheduler.Get(system);

        Assert.True(await On(system.Dispatchers.Lookup(Internal), RunsInChannel));
        Assert.False(await On(system.Dispatchers.Lookup(SmrDispatchers.Replicas), RunsInChannel));

        bool RunsInChannel() => TaskScheduler.Current == channel.High || TaskScheduler.Current == channel.Normal;
    }

    [Fact]
    public void Remoting_that_the_application_has_put_on_the_thread_pool_gets_a_warning()
    {
        Assert.DoesNotContain(Warnings(""), warning => warning.Contains("thread pool", StringComparison.Ordinal));
        Assert.Contains(
            Warnings($"{Remoting}.executor = default-executor"), warning => warning.Contains("thread pool", StringComparison.Ordinal));

        static IEnumerable<string> Warnings(Config own) =>
            ActorSystemValidator.Warnings(
                own.WithFallback(SmrDefaults.Config).WithFallback(AkkaDefaults), new GroupSettings { Name = "g" }, usesRemoting: true);
    }

    [Theory]
    [InlineData("", true, false)]
    [InlineData("applied-adapters = [trttl, check-address]", true, false)]
    [InlineData("applied-adapters = [trttl]", true, true)]
    [InlineData("applied-adapters = []", true, true)]
    [InlineData("applied-adapters = [trttl]", false, false)]
    public void Applied_adapters_without_the_address_check_get_a_warning(string setting, bool usesRemoting, bool warns)
    {
        var config = ConfigurationFactory.ParseString($"akka.remote.dot-netty.tcp {{\nport = 0\n{setting}\n}}")
            .WithFallback(SmrDefaults.Config).WithFallback(AkkaDefaults);

        var warnings = ActorSystemValidator.Warnings(config, new GroupSettings { Name = "g" }, usesRemoting);

        Assert.Equal(warns, warnings.Any(warning => warning.Contains($"{setting} lacks check-address", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(Internal, "", 1, 4)]
    [InlineData(Internal, "", 24, 24)]
    [InlineData(Internal, "", 128, 64)]
    [InlineData(Remoting, "", 2, 2)]
    [InlineData(Remoting, "", 16, 8)]
    [InlineData(Internal, "fork-join-executor.parallelism-max = 6", 24, 6)]
    [InlineData(Internal, "dedicated-thread-pool.thread-count = 3", 24, 3)]
    public void The_number_of_threads_follows_the_cores_unless_it_is_set(string dispatcher, string own, int cores, int threads)
    {
        var config =
            ConfigurationFactory.ParseString($"{dispatcher} {{ {own} }}").WithFallback(SmrDefaults.Config).WithFallback(AkkaDefaults);
        var section = config.GetConfig(dispatcher).WithFallback(config.GetConfig(Dispatchers.DefaultDispatcherId));
        Assert.Equal(threads, BlockingDispatcherConfigurator.ThreadCount(section, cores));
    }

    [Fact]
    public async Task Cluster_heartbeats_are_handled_while_the_internal_dispatcher_is_blocked()
    {
        var system = Start($$"""
            akka.actor.provider = cluster
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
            {{Internal}}.dedicated-thread-pool.thread-count = 1
            """);
        var cluster = Akka.Cluster.Cluster.Get(system);
        await cluster.JoinAsync(cluster.SelfAddress).WaitAsync(WaitTimeout);
        var blocked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var released = new TaskCompletionSource();
        system.Dispatchers.Lookup(Internal).Schedule(() =>
        {
            blocked.SetResult();
            released.Task.Wait();
        });

        try
        {
            await blocked.Task.WaitAsync(WaitTimeout);
            foreach (var path in (string[])["/system/cluster/heartbeatReceiver", "/system/cluster/core/daemon/heartbeatSender"])
                await system.ActorSelection(path).ResolveOne(WaitTimeout);
        }
        finally
        {
            released.SetResult();
        }
    }

    [Theory]
    [InlineData("executor = fork-join-executor")]
    [InlineData("type = ForkJoinDispatcher")]
    public void The_cluster_stays_on_an_internal_dispatcher_that_the_application_has_chosen(string choice)
    {
        var system = Start($"{Internal}.{choice}");
        Assert.Same(
            system.Dispatchers.Lookup(Internal),
            system.Dispatchers.Lookup(system.Settings.Config.GetString("akka.cluster.use-dispatcher")));
    }

    [Fact]
    public void Message_of_a_peer_is_readable_before_the_plugin_starts() =>
        Assert.Same(GetDigest.Instance, Start("").Serialization.Deserialize([], serializerId: 4100, manifest: "AD1"));

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _system?.Terminate() ?? Task.CompletedTask;

    private ActorSystem Start(Config own) => _system = ActorSystem.Create("defaults", own.WithFallback("""
        akka { loglevel = OFF, stdout-loglevel = OFF }
        akka.persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.inmem"
        akka.smr.group { allow-volatile-journal = on, request-timeout = 60 s }
        """).WithFallback(SmrDefaults.Config));

    private async Task<Config> StartGroup(string own)
    {
        var system = Start(own);
        var bank = Smr.Get(system).Start("bank", Props.Create<StorageTests.Adder>());
        Assert.Equal(3, await bank.Ask<int>(new StorageTests.Add(3), WaitTimeout));
        return system.Settings.Config;
    }

    private static Task<bool> On(MessageDispatcher dispatcher, Func<bool> question)
    {
        var answer = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        dispatcher.Schedule(() => answer.SetResult(question()));
        return answer.Task.WaitAsync(WaitTimeout);
    }

    private static IEnumerable<string> Leaves(HoconValue value, string path) => value.GetObject() is { } section
        ? section.Items.SelectMany(child => Leaves(child.Value, path.Length == 0 ? child.Key : $"{path}.{child.Key}"))
        : [path];

    private static string SourceFile([CallerFilePath] string path = "") => path;
}
