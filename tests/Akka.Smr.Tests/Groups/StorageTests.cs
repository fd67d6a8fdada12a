using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.StateMachines;
using Akka.Smr.Tests.Support;
using Xunit;

namespace Akka.Smr.Tests.Groups;

/// <summary>
/// Tests a group in an application that also uses Akka.Persistence. Neither affects the other, regardless of start order.
/// </summary>
[Trait("Category", "Slow")]
public sealed class StorageTests : ActorSystemTest
{
    private const string Common = """
        akka.loglevel = OFF
        akka.persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.inmem"
        akka.smr.group { allow-volatile-journal = on, request-timeout = 20 s }
        """;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);

    public StorageTests()
        : base(ConfigurationFactory.ParseString(UnrulyJournal.Config).WithFallback(Common))
    {
    }

    [Theory]
    [InlineData(UnrulyJournal.Hangs, Diary.IsWriting)]
    [InlineData(UnrulyJournal.Fails, "disk on fire")]
    [Hazard(67)]
    public async Task Hanging_or_failing_application_writes_do_not_affect_groups(string id, string expectedMessage)
    {
        var counter = Smr.Get(Sys).Start("counter", Props.Create<Adder>());
        Assert.Equal(1, await counter.Ask<int>(new Add(1), WaitTimeout));
        Write(id);
        FishForMessage(message => message is string text && text == expectedMessage, WaitTimeout);

        Assert.Equal(3, await counter.Ask<int>(new Add(2), WaitTimeout));
        var later = Smr.Get(Sys).Start("later", Props.Create<Adder>());
        Assert.Equal(5, await later.Ask<int>(new Add(5), WaitTimeout));
    }

    [Theory]
    [InlineData(UnrulyJournal.Hangs)]
    [InlineData(UnrulyJournal.Fails)]
    [Hazard(67)]
    public async Task Hanging_or_failing_writes_of_one_group_do_not_affect_another(string name)
    {
        Smr.Get(Sys).Start(name, Props.Create<Adder>());
        Assert.Equal(3, await Smr.Get(Sys).Start("counter", Props.Create<Adder>()).Ask<int>(new Add(3), WaitTimeout));
    }

    [Fact]
    [Hazard(61)]
    public async Task Acknowledged_commands_are_recovered_if_another_persistent_actor_started_the_journal_first()
    {
        var folder = Directory.CreateTempSubdirectory("smr-storage-");
        try
        {
            await InSystem(folder, counter => counter.Ask<int>(new Add(5), WaitTimeout), expected: 5);
            await InSystem(folder, counter => counter.Ask<int>(new Add(2), WaitTimeout), expected: 7);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Fact]
    public async Task Groups_can_share_a_plugin_instance_and_later_stop_sharing_it()
    {
        var folder = Directory.CreateTempSubdirectory("smr-storage-");
        try
        {
            await InSystem(folder, counter => counter.Ask<int>(new Add(5), WaitTimeout), expected: 5, "storage-name = many");
            await InSystem(folder, counter => counter.Ask<int>(new Add(2), WaitTimeout), expected: 7);
        }
        finally
        {
            folder.Delete(recursive: true);
        }

        Assert.Equal(1, await StartTogether("one").Ask<int>(new Add(1), WaitTimeout));
        Assert.Equal(2, await StartTogether("other").Ask<int>(new Add(2), WaitTimeout));
        Assert.Equal(["many"], Sys.Settings.Config.GetConfig("akka.persistence.smr").AsEnumerable().Select(instance => instance.Key));
    }

    private IActorRef StartTogether(string group) =>
        Smr.Get(Sys).Start(GroupSettings.Create(group, Sys.Settings.Config) with { StorageName = "many" }, Props.Create<Adder>());

    private async Task InSystem(DirectoryInfo folder, Func<IActorRef, Task<int>> work, int expected, string setting = "")
    {
        var system = ActorSystem.Create("storage", ConfigurationFactory.ParseString($$"""
            akka.loglevel = OFF
            akka.persistence {
              journal.plugin = akka.persistence.journal.sql
              journal.sql { provider-name = "SQLite.MS", connection-string = "Data Source={{folder.FullName}}/journal.db", replay-filter.mode = fail }
              snapshot-store.plugin = akka.persistence.snapshot-store.sql
              snapshot-store.sql { provider-name = "SQLite.MS", connection-string = "Data Source={{folder.FullName}}/snapshots.db" }
            }
            akka.smr.group { request-timeout = 20 s, {{setting}} }
            """));
        Akka.Persistence.Sql.SqlPersistence.Get(system);
        var reader = TestActor;
        system.ActorOf(Props.Create(() => new Diary("diary", reader)));
        ExpectMsg(Diary.IsOpen, WaitTimeout);

        Assert.Equal(expected, await work(Smr.Get(system).Start("counter", Props.Create<Adder>())));
        await system.Terminate().WaitAsync(WaitTimeout);
    }

    private void Write(string id)
    {
        var reader = TestActor;
        Sys.ActorOf(Props.Create(() => new Diary(id, reader))).Tell("dear diary");
    }

    public sealed record Add(int By);

    public sealed class Adder : StateMachineActor
    {
        private int _sum;

        public Adder()
        {
            Command<Add>(add => _sum += add.By);
            Snapshot(() => _sum, sum => _sum = sum);
        }
    }
}
