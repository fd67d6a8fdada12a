using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Persistence.Sql;
using Akka.Smr.Node;
using Akka.Smr.Node.Validation;
using Akka.Smr.StateMachines;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.Sql;
using Akka.TestKit;
using Xunit;

namespace Akka.Smr.Tests.Journal;

/// <summary>Tests the warnings about a table that a group shares with the application, and about PostgreSQL's commits.</summary>
public sealed class DatabaseWarningTests() : ActorSystemTest(SqlPersistence.DefaultConfiguration)
{
    private const string ReadJournal = "akka.persistence.query.journal.sql";
    private const string Own = "akka.persistence.smr.accounts.journal";

    public static TheoryData<string, bool> CommitModes => !PostgreSqlServer.IsAvailable ? new() { { "", false } } : new()
    {
        { "", false },
        { "off", true },
        { "local", false },
    };

    [Theory]
    [InlineData("", true)]
    [InlineData("connection-string = \"host=a;database=b;Maximum Pool Size=8\"", true)]
    [InlineData("default.schema-name = public", true)]
    [InlineData("connection-string = \"Host=a;Database=c\"", false)]
    [InlineData("connection-string = \"Host=a;Port=1;Database=b\"", false)]
    [InlineData("default.journal.table-name = smr_journal", false)]
    [InlineData("default.schema-name = smr", false)]
    [InlineData("table-mapping = postgresql", false)]
    public void Tables_are_the_same_if_database_schema_and_name_are(string setting, bool isSame)
    {
        var config = ConfigurationFactory.ParseString($"own.{(setting.Length > 0 ? setting : "other = 1")}")
            .WithFallback("own.connection-string = \"Host=a;Database=b\"")
            .WithFallback($"{ReadJournal}.connection-string = \"Host=a;Database=b\"")
            .WithFallback(SqlPersistence.DefaultConfiguration);

        Assert.Equal(isSame, JournalTable.Of(config, "own") == JournalTable.Of(config, ReadJournal));
    }

    [Theory]
    [InlineData("query", true)]
    [InlineData("actors", true)]
    [InlineData("nothing", false)]
    [InlineData("query, own tables", false)]
    public async Task Group_warns_once_if_the_application_uses_its_table(string use, bool warns)
    {
        using var folder = new TemporaryFolder();
        var connection = $"Data Source={Path.Combine(folder.Path, "app.db").Replace('\\', '/')};Pooling=False";
        var hasQuery = use.Contains("query");
        var hasOwnTables = use.Contains("own");
        var system = (ExtendedActorSystem)ActorSystem.Create("shop", Configure(connection, $"""
            {(hasQuery ? $"{ReadJournal}.connection-string = \"{connection}\"" : "")}
            {(hasOwnTables ? $"{Own}.default.journal.table-name = smr_journal" : "")}
            """));
        try
        {
            var lines = Subscribe(system);
            if (use == "actors")
                Persistence.Persistence.Instance.Apply(system).JournalFor("");

            await Smr.Get(system).Start("accounts", Props.Create<Echo>()).Ask<int>(1, TimeSpan.FromSeconds(60));
            var settings = PluginInstances.Declare(system, GroupSettings.Create("accounts", system.Settings.Config));

            // The guardian handles its messages in order, so it has finished both checks when it is resolved.
            var guardian = system.ActorSelection("/system/smr");
            guardian.Tell(new SmrGuardian.CheckStorage(settings));
            await guardian.ResolveOne(TimeSpan.FromSeconds(60));

            var warnings = LinesUpToNow(system, lines).Where(static line => line.Contains("AllEvents")).ToList();
            Assert.Equal(warns ? 1 : 0, warnings.Count);
            Assert.All(warnings, static warning => Assert.Contains("moves only by backup and restore", warning));
        }
        finally
        {
            await system.Terminate();
        }
    }

    /// <summary>Without a mode, the connection string is invalid. The other cases need a server.</summary>
    [Theory]
    [MemberData(nameof(CommitModes))]
    public async Task Node_warns_if_PostgreSQL_does_not_flush_its_commits(string mode, bool warns)
    {
        var connection = mode.Length > 0 ? $"{PostgreSqlServer.ConnectionString};Options='-c synchronous_commit={mode}'" : "Unknown Key=1";
        var plugin = $"pg {{ provider-name = PostgreSQL.15, connection-string = \"{connection}\" }}";
        Sys.Settings.InjectTopLevelFallback(plugin);
        var lines = Subscribe(Sys);

        new DatabaseWarnings((ExtendedActorSystem)Sys, Sys.Log)
            .CheckLater(new GroupSettings { Name = "accounts", JournalPluginId = "pg", SnapshotPluginId = "pg" });

        if (mode.Length == 0)
            lines.FishForMessage<Info>(static line => $"{line.Message}".Contains("cannot check that synchronous_commit is on"));
        else if (warns)
            lines.FishForMessage<Warning>(static line => $"{line.Message}".Contains("synchronous_commit = off"));
        else
            Assert.Null(await SynchronousCommitCheck.Warning("pg", connection));
    }

    private static Config Configure(string connection, string more) => ConfigurationFactory.ParseString($$"""
        akka.loglevel = WARNING
        akka.smr.node-name = n1
        akka.persistence {
          journal { plugin = akka.persistence.journal.sql, sql { provider-name = "SQLite.MS", connection-string = "{{connection}}" } }
          snapshot-store.plugin = akka.persistence.snapshot-store.inmem
        }
        akka.smr.group { allow-volatile-journal = on, request-timeout = 60 s }
        {{more}}
        """).WithFallback(SqlPersistence.DefaultConfiguration);

    private static IEnumerable<string> LinesUpToNow(ActorSystem system, TestProbe lines)
    {
        const string Last = "the last line";
        system.Log.Warning(Last);
        while ($"{lines.ExpectMsg<LogEvent>().Message}" is var line and not Last)
            yield return line;
    }

    private TestProbe Subscribe(ActorSystem system)
    {
        var probe = CreateTestProbe();
        system.EventStream.Subscribe(probe.Ref, typeof(Warning));
        system.EventStream.Subscribe(probe.Ref, typeof(Info));
        return probe;
    }

    private sealed class Echo : StateMachineActor<int>
    {
        public Echo()
            : base(0)
        {
            Command<int>(static (_, number) => (number, number));
            Snapshot(static state => state, static saved => saved);
        }
    }
}
