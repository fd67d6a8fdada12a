using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Journal;
using Akka.Persistence.Log;
using Akka.Smr.Raft.Tests;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Tests.Groups;
using Xunit;

namespace Akka.Smr.Tests.Journal;

/// <summary>Tests a group's own plugin instances: their ids, and the configurations that are refused before anything is written.</summary>
public sealed class PluginInstancesTests
{
    private const string Storage = """
        akka.loglevel = OFF
        akka.persistence.journal { plugin = "akka.persistence.journal.inmem", inmem.replay-filter.mode = warn }
        akka.persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.inmem"
        akka.smr.group { allow-volatile-journal = on, request-timeout = 20 s }
        """;

    [Fact]
    public async Task They_have_the_configuration_of_the_plugins_and_names_of_their_own() => await InSystem("", system =>
    {
        var own = Give(system, "a.b");
        Assert.Equal(("akka.persistence.smr.a~b.journal", "akka.persistence.smr.a~b.snapshot-store"), (own.JournalPluginId, own.SnapshotPluginId));
        Assert.Equal("fail", system.Settings.Config.GetString(own.JournalPluginId + ".replay-filter.mode"));
        Assert.Equal(own.JournalPluginId, Give(system, "a.b").JournalPluginId);
        return Task.CompletedTask;
    });

    [Fact]
    public async Task What_is_set_for_one_of_them_is_judged_like_the_plugins() =>
        await InSystem("akka.persistence.smr.bank.journal.replay-filter.mode = warn", system =>
        {
            Assert.Contains("akka.persistence.smr.bank.journal.replay-filter.mode", Assert.Throws<ConfigurationException>(() => Give(system, "bank")).Message, StringComparison.Ordinal);
            Give(system, "other");
            return Task.CompletedTask;
        });

    [Theory]
    [InlineData("", "akka.smr.dispatchers.replicas-long-turns")]
    [InlineData("akka.persistence.journal.log.plugin-dispatcher = akka.actor.default-dispatcher", "akka.actor.default-dispatcher")]
    [InlineData("akka.persistence.smr.bank.journal.plugin-dispatcher = akka.actor.default-dispatcher", "akka.actor.default-dispatcher")]
    [InlineData("akka.persistence.log.dispatcher.executor = fork-join-executor", "akka.persistence.log.dispatcher")]
    public async Task The_embedded_journal_runs_beside_replicas_unless_the_user_says_where(string said, string dispatcher) => await InSystem(said, system =>
    {
        system.Settings.InjectTopLevelFallback(LogPersistence.DefaultConfig.WithFallback("akka.persistence.journal.log.replay-filter.mode = fail"));
        Smr.Get(system);
        var own = PluginInstances.Give((ExtendedActorSystem)system, new GroupSettings { Name = "bank", NodeName = "n1", AllowVolatileJournal = true, JournalPluginId = "akka.persistence.journal.log" });

        Assert.Equal(dispatcher, system.Settings.Config.GetString($"{own.JournalPluginId}.plugin-dispatcher"));
        return Task.CompletedTask;
    });

    [Fact]
    public async Task A_proxy_of_a_journal_elsewhere_goes_by_its_own_name() => await InSystem("""
        akka.persistence.journal {
          plugin = "akka.persistence.journal.proxy"
          proxy { start-target-journal = on, target-journal-plugin = "akka.persistence.journal.inmem" }
        }
        """, system =>
        {
            Assert.Equal("akka.persistence.journal.proxy", Give(system, "bank").JournalPluginId);
            return Task.CompletedTask;
        });

    [Fact]
    [Hazard(61)]
    public async Task Event_adapters_that_change_bytes_are_refused_at_start() =>
        await InSystem(Adapted(typeof(Turning)), system =>
        {
            var error = Assert.Throws<ConfigurationException>(() => Smr.Get(system).Start("bank", Props.Create<StorageTests.Adder>()));
            Assert.Contains("event-adapter-bindings", error.Message, StringComparison.Ordinal);
            return Task.CompletedTask;
        });

    [Fact]
    public async Task Event_adapters_that_tag_everything_do_no_harm() =>
        await InSystem(Adapted(typeof(Tagging)), async system =>
            Assert.Equal(3, await Smr.Get(system).Start("bank", Props.Create<StorageTests.Adder>()).Ask<int>(new StorageTests.Add(3), TimeSpan.FromSeconds(30))));

    private static string Adapted(Type adapter) => $$"""
        akka.persistence.journal.inmem {
          event-adapters.it = "{{adapter.FullName}}, Akka.Smr.Tests"
          event-adapter-bindings { "System.Object" = it }
        }
        """;

    private static GroupSettings Give(ActorSystem system, string name) =>
        PluginInstances.Give((ExtendedActorSystem)system, new GroupSettings { Name = name, NodeName = "n1", AllowVolatileJournal = true });

    private static async Task InSystem(string config, Func<ActorSystem, Task> work)
    {
        var system = ActorSystem.Create("instances", ConfigurationFactory.ParseString(config).WithFallback(Storage));
        Persistence.Persistence.Instance.Apply(system);
        await work(system);
        await system.Terminate().WaitAsync(TimeSpan.FromSeconds(30));
    }

    public abstract class Adapter : IEventAdapter
    {
        public string Manifest(object evt) => "";

        public abstract object ToJournal(object evt);

        public IEventSequence FromJournal(object evt, string manifest) => EventSequence.Single(evt);
    }

    public sealed class Turning : Adapter
    {
        public override object ToJournal(object evt) => evt is byte[] bytes ? bytes.Reverse().ToArray() : evt;
    }

    public sealed class Tagging : Adapter
    {
        public override object ToJournal(object evt) => new Tagged(evt, new[] { "all" });
    }
}
