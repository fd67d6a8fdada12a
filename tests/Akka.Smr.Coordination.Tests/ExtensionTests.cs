using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Model;
using Xunit;

namespace Akka.Smr.Coordination.Tests;

/// <summary>Tests the start-up of the extension and the validation of its settings.</summary>
public sealed class ExtensionTests
{
    private const string ExtensionName = "Akka.Smr.Coordination.CoordinationProvider, Akka.Smr.Coordination";

    [Fact]
    public async Task Standalone_node_forms_a_single_member_group()
    {
        using var system = Start($"akka.extensions = [\"{ExtensionName}\"]");
        Assert.True(system.HasExtension<Coordination>());
        await Coordination.Get(system).Keys.Put("a", "1");
        Assert.Equal("1", (await Coordination.Get(system).Keys.Get("a"))!.Text);
        await system.Terminate();
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Watch_fails_if_the_actor_system_has_terminated(int fromRevision)
    {
        using var system = Start("");
        var keys = Coordination.Get(system).Keys;
        await system.Terminate();

        var first = keys.Watch("a", new WatchOptions { FromRevision = fromRevision }).FirstAsync().AsTask();

        await Assert.ThrowsAsync<SmrUnknownOutcomeException>(() => first.WaitAsync(TimeSpan.FromSeconds(30)));
    }

    [Fact]
    public async Task Get_returns_one_instance_to_other_extensions_and_concurrent_callers()
    {
        using var system = Start(
            $"akka.extensions = [\"{typeof(EarlyProvider).AssemblyQualifiedName!.Replace("\"", "", StringComparison.Ordinal)}\"]");
        var all = await Task.WhenAll(Enumerable.Range(0, 16).Select(_ => Task.Run(() => Coordination.Get(system))));
        Assert.All(all, coordination => Assert.Same(system.WithExtension<Early, EarlyProvider>().Coordination, coordination));
        await system.Terminate();
    }

    [Theory]
    [InlineData(true, "", true)]
    [InlineData(false, "", false)]
    [InlineData(false, "akka.smr.groups.coordination.bootstrap = join", true)]
    [InlineData(true, "akka.smr.coordination.replica = Off", false)]
    public async Task Node_hosts_a_replica_if_it_is_a_member(bool isListed, string config, bool hasReplica)
    {
        var ports = FreePorts.Take(4);
        using var system = Start($$"""
            akka.actor.provider = remote
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{ports[isListed ? 0 : 3]}} }
            akka.smr.groups.coordination.members = [{{string.Join(", ", ports.Take(3).Select(port => $"\"akka.tcp://alone@127.0.0.1:{port}\""))}}]
            {{config}}
            """);
        Assert.NotNull(Coordination.Get(system));
        Assert.Equal(hasReplica, Smr.Get(system).Groups.Single().HasReplica);
        await system.Terminate();
    }

    [Theory]
    [InlineData("replica = maybe", "akka.smr.coordination.replica")]
    [InlineData("replcia = on", "akka.smr.coordination.replcia")]
    [InlineData("group = \"a b\"", "a b")]
    [InlineData("session.time-to-live = 10 ms", "akka.smr.coordination.session.time-to-live")]
    [InlineData("session.lock-delay = 2 h", "akka.smr.coordination.session.lock-delay")]
    [InlineData("session.margin = 0", "akka.smr.coordination.session.margin")]
    [InlineData("session.margin = much", "akka.smr.coordination.session.margin")]
    [InlineData("cache.time-to-live = 1 h", "akka.smr.coordination.cache.time-to-live")]
    [InlineData("cache.keep-for = 0 s", "akka.smr.coordination.cache.keep-for")]
    [InlineData("watch-buffer-bytes = 1", "akka.smr.coordination.watch-buffer-bytes")]
    [InlineData("history.max-revisions = 0", "akka.smr.coordination.history.max-revisions")]
    [InlineData("history.max-revisions = all", "akka.smr.coordination.history.max-revisions")]
    [InlineData("history.max-bytes = 64", "akka.smr.coordination.history.max-bytes")]
    public void Invalid_setting_is_rejected_with_its_key_in_the_error(string line, string key)
    {
        var refusal = Assert.Throws<ConfigurationException>(
            () => CoordinationSettings.Create(ConfigurationFactory.ParseString($"akka.smr.coordination {{ {line} }}")));
        Assert.Contains(key, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Every_setting_is_parsed()
    {
        var settings = CoordinationSettings.Create(ConfigurationFactory.ParseString("""
            akka.smr.coordination {
              group = other
              replica = off
              session { time-to-live = 7 s, lock-delay = 3 s, margin = 0.1 }
              cache { time-to-live = 9 s, keep-for = 11 s }
              watch-buffer-bytes = 2 MB
            }
            """));
        Assert.Equal(("other", ReplicaChoice.Off, 2_000_000L), (settings.Group, settings.Replica, settings.WatchBufferBytes));
        Assert.Equal(
            (TimeSpan.FromSeconds(7), TimeSpan.FromSeconds(3), 0.1),
            (settings.Session.TimeToLive, settings.Session.LockDelay, settings.Session.Margin));
        Assert.Equal((TimeSpan.FromSeconds(9), TimeSpan.FromSeconds(11)), (settings.Cache.TimeToLive, settings.Cache.KeepFor));
    }

    private static ActorSystem Start(string config) =>
        ActorSystem.Create("alone", ConfigurationFactory.ParseString(config).WithFallback(ConfigurationFactory.ParseString("""
        akka {
          loglevel = OFF
          stdout-loglevel = OFF
          coordinated-shutdown { run-by-clr-shutdown-hook = off, exit-clr = off }
          persistence.journal.plugin = "akka.persistence.journal.inmem"
          persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.inmem"
          smr.group { allow-volatile-journal = on, request-timeout = 20 s }
        }
        """)).WithFallback(SmrDefaults.Config));

    /// <summary>An extension that gets the coordination service in its own constructor.</summary>
    public sealed class Early(ActorSystem system) : IExtension
    {
        public Coordination Coordination { get; } = Coordination.Get(system);
    }

    public sealed class EarlyProvider : ExtensionIdProvider<Early>
    {
        public override Early CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
