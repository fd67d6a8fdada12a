using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Journal;
using Akka.Persistence.Log;
using Akka.Smr.Runtime;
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
    public async Task Instances_inherit_the_plugin_configuration_and_have_their_own_ids() => await InSystem("", system =>
    {
        var own = CreateInstances(system, "a.b");
        Assert.Equal(
            ("akka.persistence.smr.a~b.journal", "akka.persistence.smr.a~b.snapshot-store"), (own.JournalPluginId, own.SnapshotPluginId));
        Assert.Equal("fail", system.Settings.Config.GetString(own.JournalPluginId + ".replay-filter.mode"));
        Assert.Equal(own.JournalPluginId, CreateInstances(system, "a.b").JournalPluginId);
        return Task.CompletedTask;
    });

    [Theory]
    [InlineData("", true, "common")]
    [InlineData("smr { a.journal.folder = x, b.journal.folder = x }", true, "x")]
    [InlineData("smr { a.journal.folder = x, b.journal.folder = y }", false, "y")]
    [InlineData("smr.a.journal.folder = x", false, "common")]
    [InlineData("smr { a.snapshot-store.folder = x, b.snapshot-store.folder = y }", false, "common")]
    [InlineData("smr { a.journal.direct-append = off, b.journal.direct-append = off }", false, "common")]
    [InlineData("snapshot-store.plugin = akka.persistence.snapshot-store.inmem", false, "common")]
    [InlineData("journal.plugin = akka.persistence.journal.inmem, journal.inmem.folder = common", false, "common")]
    public async Task Embedded_instances_are_shared_by_groups_with_one_folder_and_no_other_settings(
        string settings, bool isShared, string folder) => await InSystem(Embedded(settings), system =>
    {
        var first = CreateInstances(system, "a");
        var second = CreateInstances(system, "b");

        Assert.Equal(isShared, first.JournalPluginId == second.JournalPluginId);
        Assert.Equal(isShared, first.SnapshotPluginId == second.SnapshotPluginId);
        Assert.Equal(folder, system.Settings.Config.GetString($"{second.JournalPluginId}.folder"));
        Assert.Equal(first, CreateInstances(system, "a"));
        Assert.Equal("", second.StorageName);
        return Task.CompletedTask;
    });

    [Fact]
    public async Task Embedded_plugins_with_different_settings_get_different_instances() => await InSystem(Embedded(""), system =>
    {
        var first = CreateInstances(system, "a");
        system.Settings.InjectTopLevelFallback("akka.persistence.journal.log.direct-append = off");

        var second = CreateInstances(system, "b");

        Assert.Equal("on", system.Settings.Config.GetString($"{first.JournalPluginId}.direct-append"));
        Assert.Equal("off", system.Settings.Config.GetString($"{second.JournalPluginId}.direct-append"));
        return Task.CompletedTask;
    });

    [Fact]
    public async Task Further_groups_add_no_layers_to_the_configuration() => await InSystem("", system =>
    {
        CreateInstances(system, "first");
        var layers = Layers(system.Settings.Config);

        string[] names = ["second", "third"];
        Array.ForEach(names, name => CreateInstances(system, name));

        Assert.Equal(layers, Layers(system.Settings.Config));
        Assert.Equal("fail", system.Settings.Config.GetConfig("akka.persistence.smr.first.journal").GetString("replay-filter.mode"));
        return Task.CompletedTask;

        static int Layers(Config? config) => config is null ? 0 : 1 + Layers(config.Fallback);
    });

    [Fact]
    public async Task Instance_overrides_are_validated_like_plugin_settings() =>
        await InSystem("akka.persistence.smr.bank.journal.replay-filter.mode = warn", system =>
        {
            Assert.Contains(
                "akka.persistence.smr.bank.journal.replay-filter.mode",
                Assert.Throws<ConfigurationException>(() => CreateInstances(system, "bank")).Message,
                StringComparison.Ordinal);
            CreateInstances(system, "other");
            return Task.CompletedTask;
        });

    [Fact]
    public async Task Cached_validation_does_not_cover_a_group_with_stricter_settings() => await InSystem("", system =>
    {
        var settings = GroupSettings.Create("a", system.Settings.Config) with { StorageName = "shared" };
        foreach (var name in new[] { "a", "b", "c" })
            Assert.Equal(name, PluginInstances.DeclareAndValidate((ExtendedActorSystem)system, settings with { Name = name }).Name);
        Assert.Throws<ConfigurationException>(
            () => PluginInstances.DeclareAndValidate((ExtendedActorSystem)system, settings with { AllowVolatileJournal = false }));
        return Task.CompletedTask;
    });

    [Fact]
    public async Task Cached_value_is_computed_again_only_after_the_configuration_has_changed() => await InSystem("", system =>
    {
        var reads = 0;
        Assert.Equal((1, 1), (Read(), Read()));
        system.Settings.InjectTopLevelFallback("added = 1");
        Assert.Equal((2, 2), (Read(), Read()));
        return Task.CompletedTask;

        int Read() => ConfigCache.Get(system, "key", _ => ++reads);
    });

    [Theory]
    [InlineData("akka.smr.dispatchers.replicas.inline-flush = maybe", "replicas.inline-flush = \"maybe\"")]
    [InlineData("akka.persistence.journal.log.direct-append = of", "journal.direct-append = \"of\"")]
    [InlineData("akka.persistence.log.segment-size = 4", "log.segment-size = \"4\"")]
    public async Task Invalid_setting_of_the_embedded_journal_is_refused_at_start(string setting, string expected) =>
        await InSystem($"{setting}\nakka.persistence.log.folder = unused", system =>
    {
        Smr.Get(system);
        var settings = new GroupSettings { Name = "bank", NodeName = "n1", AllowVolatileJournal = true };

        var refusal = Assert.Throws<ConfigurationException>(() => PluginInstances.DeclareAndValidate(
            (ExtendedActorSystem)system, settings with { JournalPluginId = "akka.persistence.journal.log" }));

        Assert.Contains(expected, refusal.Message, StringComparison.Ordinal);
        return Task.CompletedTask;
    });

    [Theory]
    [InlineData("", "akka.smr.dispatchers.replicas-long-turns")]
    [InlineData("akka.persistence.journal.log.plugin-dispatcher = akka.actor.default-dispatcher", "akka.actor.default-dispatcher")]
    [InlineData("akka.persistence.smr.bank.journal.plugin-dispatcher = akka.actor.default-dispatcher", "akka.actor.default-dispatcher")]
    [InlineData("akka.persistence.log.dispatcher.executor = fork-join-executor", "akka.persistence.log.dispatcher")]
    public async Task Embedded_journal_runs_on_the_replica_threads_unless_a_dispatcher_is_configured(string config, string dispatcher) =>
        await InSystem($"{config}\nakka.persistence.log.folder = unused", system =>
    {
        system.Settings.InjectTopLevelFallback(
            LogPersistence.DefaultConfig.WithFallback("akka.persistence.journal.log.replay-filter.mode = fail"));
        Smr.Get(system);
        var own = PluginInstances.DeclareAndValidate(
            (ExtendedActorSystem)system,
            new GroupSettings
            {
                Name = "bank",
                NodeName = "n1",
                AllowVolatileJournal = true,
                JournalPluginId = "akka.persistence.journal.log"
            });

        Assert.Equal(dispatcher, system.Settings.Config.GetString($"{own.JournalPluginId}.plugin-dispatcher"));
        return Task.CompletedTask;
    });

    [Fact]
    public async Task Journal_proxy_keeps_its_plugin_id() => await InSystem("""
        akka.persistence.journal {
          plugin = "akka.persistence.journal.proxy"
          proxy { start-target-journal = on, target-journal-plugin = "akka.persistence.journal.inmem" }
        }
        """, system =>
        {
            Assert.Equal("akka.persistence.journal.proxy", CreateInstances(system, "bank").JournalPluginId);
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
    public async Task Event_adapters_that_tag_all_events_are_accepted() =>
        await InSystem(Adapted(typeof(Tagging)), async system =>
            Assert.Equal(
                3, await Smr.Get(system).Start("bank", Props.Create<StorageTests.Adder>()).Ask<int>(
                    new StorageTests.Add(3), TimeSpan.FromSeconds(30))));

    private static string Embedded(string settings) => $$"""
        akka.persistence {
          journal { plugin = akka.persistence.journal.log, log.folder = common }
          snapshot-store { plugin = akka.persistence.snapshot-store.files, files.folder = common }
          {{settings}}
        }
        """;

    private static string Adapted(Type adapter) => $$"""
        akka.persistence.journal.inmem {
          event-adapters.it = "{{adapter.FullName}}, Akka.Smr.Tests"
          event-adapter-bindings { "System.Object" = it }
        }
        """;

    private static GroupSettings CreateInstances(ActorSystem system, string name) =>
        PluginInstances.DeclareAndValidate(
            (ExtendedActorSystem)system, new GroupSettings { Name = name, NodeName = "n1", AllowVolatileJournal = true });

    private static async Task InSystem(string config, Func<ActorSystem, Task> work)
    {
        var system = ActorSystem.Create("instances", ConfigurationFactory.ParseString(config).WithFallback(Storage));
        Persistence.Persistence.Instance.Apply(system);
        system.Settings.InjectTopLevelFallback(LogPersistence.DefaultConfig);
        system.Settings.InjectTopLevelFallback(SmrSettings.Reference);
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
