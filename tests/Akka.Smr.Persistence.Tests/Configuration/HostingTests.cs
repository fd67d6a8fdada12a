using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Hosting;
using Akka.Persistence;
using Akka.Persistence.Query;
using Akka.Smr.Hosting;
using Akka.Smr.Persistence.Hosting;
using Akka.Smr.Persistence.Tests.Queries;
using Akka.Smr.Persistence.Tests.Support;
using Akka.Streams;
using Akka.Streams.Dsl;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Smr.Persistence.Tests.Configuration;

/// <summary>Tests the Akka.Hosting extensions.</summary>
public sealed class HostingTests
{
    private const string OwnJournal = "akka.persistence.journal.plugin = akka.persistence.journal.log";
    private const string OwnStore = "akka.persistence.snapshot-store.plugin = akka.persistence.snapshot-store.files";
    private const string LocalStore = "akka.persistence.snapshot-store.plugin = akka.persistence.snapshot-store.local";
    private const string Both = $"{OwnJournal}\n{OwnStore}";

    [Fact]
    public async Task Actors_use_the_journal_and_its_adapters_and_recover_from_the_data_folder()
    {
        using var folder = new TemporaryFolder();
        await Run(Configure, system => new Incarnation(system, "a").Persist("one two"));
        await Run(Configure, async system =>
        {
            var actor = new Incarnation(system, "a");
            await actor.Recovered;
            Assert.Equal(["v1:ONE", "v1:TWO"], actor.Events);
            var tagged = system.ReadJournalFor<SmrReadJournal>(SmrReadJournal.Identifier).CurrentEventsByTag("words", Offset.NoOffset());
            Assert.Equal(2, (await tagged.RunWith(Sink.Seq<EventEnvelope>(), system.Materializer())).Count);

            var persistence = Akka.Persistence.Persistence.Instance.Apply(system);
            Assert.Equal(PersistenceHealthStatus.Healthy, (await persistence.CheckJournalHealthAsync("")).Status);
            Assert.Equal(PersistenceHealthStatus.Healthy, (await persistence.CheckSnapshotStoreHealthAsync("")).Status);
        });

        void Configure(AkkaConfigurationBuilder akka) => akka.WithReplicatedJournal(journal =>
        {
            journal.DataFolder = folder.Path;
            journal.WithEventAdapter<WordAdapter>(typeof(string));
        });
    }

    [Fact]
    public Task Options_apply_if_an_earlier_start_up_task_uses_the_journal() => Run(
        akka => akka.StartActors((system, _) => new Incarnation(system, "a").Persist("early"))
            .WithReplicatedJournal(journal => (journal.InMemory, journal.NodeName) = (true, "first")),
        async system => Assert.Equal("first", (await ReplicatedJournal.Get(system).Client().Status()).Node));

    [Fact]
    public Task Journal_has_the_nodes_zone_and_the_leader_zone_of_its_options() => Run(
        akka => akka.WithSmrZone("east").WithReplicatedJournal(journal => (journal.InMemory, journal.LeaderZone) = (true, "east")),
        async system => Assert.True(await ReplicatedJournal.Get(system).Client().Status() is { Zone: "east", LeaderZone: "east" }));

    [Fact]
    public Task Named_journal_does_not_replace_the_default_plugin() => Run(
        akka => akka.WithReplicatedJournal("audit", journal => journal.InMemory = true),
        async system =>
        {
            var audit = JournalPluginIds.Of("audit");
            await new Incarnation(system, "default").Persist("event");
            await new Incarnation(system, "audited", audit).Persist("event");
            var ids = system.ReadJournalFor<SmrReadJournal>(audit.ReadJournal).CurrentPersistenceIds();
            Assert.Equal(["audited"], await ids.RunWith(Sink.Seq<string>(), system.Materializer()));
            ReplicatedJournal.Get(system);
            Assert.Equal("audit", Assert.Single(Smr.Get(system).Groups).Name);
        });

    [Theory]
    [InlineData(false, "other", true)]
    [InlineData(true, "other", false)]
    [InlineData(false, "events", false)]
    public Task Warning_is_logged_if_the_default_journal_is_in_memory_unless_the_journal_is_a_history(
        bool isDefault, string history, bool warns)
    {
        Inbox? inbox = null;
        return Run(
            akka => akka.AddHocon($"akka {{ loglevel = WARNING, smr.regions.orders.history = {history} }}", HoconAddMode.Prepend)
                .StartActors((system, _) => { system.EventStream.Subscribe((inbox = Inbox.Create(system)).Receiver, typeof(Warning)); })
                .WithReplicatedJournal("events", journal => (journal.InMemory, journal.IsDefault) = (true, isDefault)),
            async system =>
            {
                system.Log.Warning("end");
                List<string> texts = [];
                while (texts is not [.., "end"])
                    texts.Add($"{((Warning)await inbox!.ReceiveAsync(SingleNode.Timeout)).Message}");
                Assert.Equal(warns, texts.Exists(static text => text.Contains("is not the default journal", StringComparison.Ordinal)));
            });
    }

    [Theory]
    [InlineData(OwnJournal, true, HoconAddMode.Prepend, "journal.log")]
    [InlineData(OwnJournal, false, HoconAddMode.Append, "journal.log")]
    [InlineData(OwnStore, true, HoconAddMode.Append, "snapshot-store.files")]
    [InlineData(OwnStore, false, HoconAddMode.Append, "snapshot-store.files")]
    [InlineData(LocalStore, true, HoconAddMode.Prepend, "snapshot-store.local")]
    [InlineData(OwnJournal, false, HoconAddMode.Prepend, "snapshot-store.local")]
    public async Task Journal_that_would_replace_a_durable_plugin_is_refused(string hocon, bool isFirst, HoconAddMode mode, string plugin)
    {
        var refusal = await Assert.ThrowsAsync<ConfigurationException>(
            () => Run(akka => AddBeside(akka, hocon, isFirst, mode, isDefault: null), static _ => Task.CompletedTask));

        Assert.Matches($"\"akka.persistence.{plugin}\".*IsDefault = false.*IsDefault = true", refusal.Message);
    }

    [Theory]
    [InlineData(Both, true, true, "smr")]
    [InlineData(Both, true, false, "log")]
    [InlineData(Both, false, null, "log")]
    [InlineData("akka.persistence.journal.plugin = akka.persistence.journal.inmem", true, null, "smr")]
    [InlineData("akka.persistence.journal.plugin = akka.persistence.journal.smr", true, null, "smr")]
    public Task Journal_starts_if_it_is_asked_for_or_replaces_no_durable_plugin(string hocon, bool isFirst, bool? isDefault, string used) =>
        Run(
            akka => AddBeside(
                akka.AddHocon(Akka.Persistence.Persistence.DefaultConfig(), HoconAddMode.Append), hocon, isFirst, HoconAddMode.Prepend,
                isDefault),
            system =>
            {
                Assert.Equal($"akka.persistence.journal.{used}", system.Settings.Config.GetString("akka.persistence.journal.plugin"));
                return Task.CompletedTask;
            });

    [Fact]
    public void Invalid_options_are_refused()
    {
        var akka = new AkkaConfigurationBuilder(new ServiceCollection(), "invalid").WithReplicatedJournal();
        Assert.Contains("already been added", Assert.Throws<InvalidOperationException>(() => akka.WithReplicatedJournal()).Message);
        Assert.Throws<ArgumentException>(() => new ReplicatedJournalOptions().WithEventAdapter<string>(typeof(string)));
        Assert.Throws<ArgumentException>(() => new ReplicatedJournalOptions().WithEventAdapter<WordAdapter>());
    }

    private static void AddBeside(AkkaConfigurationBuilder akka, string hocon, bool isFirst, HoconAddMode mode, bool? isDefault)
    {
        if (isFirst)
            akka.AddHocon(hocon, mode);
        akka.WithReplicatedJournal(journal =>
        {
            journal.InMemory = true;
            journal.IsDefault = isDefault;
        });
        if (!isFirst)
            akka.AddHocon(hocon, mode);
    }

    private static async Task Run(Action<AkkaConfigurationBuilder> configure, Func<ActorSystem, Task> test)
    {
        using var host = new HostBuilder().ConfigureServices(services => services.AddAkka(
            "hosted", akka => configure(akka.AddHocon("akka.loglevel = OFF", HoconAddMode.Prepend)))).Build();
        await host.StartAsync().WaitAsync(SingleNode.Timeout);
        try
        {
            await test(host.Services.GetRequiredService<ActorSystem>()).WaitAsync(SingleNode.Timeout);
        }
        finally
        {
            await host.StopAsync();
        }
    }
}
