using System.Data.Common;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Query;
using Akka.Persistence.Sql;
using Akka.Persistence.Sql.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using Microsoft.Data.Sqlite;
using Npgsql;
using Xunit;

namespace Akka.Smr.Persistence.Tests.Transfer;

/// <summary>An actor system with Akka.Persistence.Sql on an empty database, and an empty replicated journal.</summary>
internal sealed class TwoJournals : IAsyncDisposable
{
    public const string Sql = "sql";
    public const string Replicated = "smr";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("smr-transfer-");
    private readonly string _database = $"transfer_{Guid.NewGuid():N}";
    private readonly bool _isLegacy;

    /// <param name="store">One of <see cref="Stores"/>.</param>
    /// <param name="hocon">Further settings.</param>
    private TwoJournals(string store, string hocon)
    {
        var isPostgres = store.StartsWith("postgresql", StringComparison.Ordinal);
        _isLegacy = store.EndsWith("legacy", StringComparison.Ordinal);
        if (isPostgres)
            OnServer($"CREATE DATABASE {_database}");
        var folder = _folder.FullName.Replace('\\', '/');
        var address = isPostgres
            ? $"{PostgreSqlServer.ConnectionString};Database={_database}"
            : $"Data Source={folder}/sql.db;Pooling=False";
        Connection = isPostgres ? new NpgsqlConnection(address) : new SqliteConnection(address);
        var common = $"""
            connection-string = "{address}"
            provider-name = "{(isPostgres ? "PostgreSQL.15" : "SQLite.MS")}"
            table-mapping = {(_isLegacy ? store.Split('-')[0] : "default")}
            """;
        var config = ConfigurationFactory.ParseString($$"""
            akka { loglevel = {{Environment.GetEnvironmentVariable("SMR_LOG") ?? "OFF"}}, stdout-loglevel = OFF }
            akka.smr.persistence.page-events = 100
            {{hocon}}
            akka.persistence {
              log.folder = "{{folder}}/log"
              journal.sql {
                {{common}}
                {{(_isLegacy ? "tag-write-mode = Csv, delete-compatibility-mode = on" : "")}}
              }
              snapshot-store.sql {
                {{common}}
              }
              query.journal.sql {
                {{common}}
                {{(_isLegacy ? "tag-read-mode = Csv" : "")}}
                write-plugin = akka.persistence.journal.sql
                refresh-interval = 20 ms
                journal-sequence-retrieval { query-delay = 20 ms, max-tries = 2 }
              }
            }
            """);

        // The tables come from the plugins' sections without their defaults, as in an application that has dropped the package.
        Tables = SqlTables.FromConfig(config);
        System = ActorSystem.Create(
            "shop", config.WithFallback(SqlPersistence.DefaultConfiguration).WithFallback(ReplicatedJournal.DefaultConfig));
    }

    /// <summary>The default tables, and those of the older plugins, with tags in a column and highest numbers in a table.</summary>
    public static TheoryData<string> Stores =>
        ["sqlite", "sqlite-legacy", .. PostgreSqlServer.IsAvailable ? ["postgresql", "postgresql-legacy"] : Array.Empty<string>()];

    public ActorSystem System { get; }

    public DbConnection Connection { get; }

    public SqlTables Tables { get; }

    public string EventTable => _isLegacy ? "event_journal" : "journal";

    public JournalImport Import => JournalImport.FromSql(System, Connection, Tables);

    public JournalExport Export => JournalExport.ToSql(System, Connection, Tables);

    /// <summary>Starts the system, and lets the SQL plugins create their tables.</summary>
    public static async Task<TwoJournals> Start(string store = "sqlite", string hocon = "")
    {
        var journals = new TwoJournals(store, hocon);
        await journals.Show(Sql, "nothing");
        await journals.Connection.OpenAsync();
        return journals;
    }

    /// <summary>Runs commands in a new incarnation of a diary. Returns its last sequence number.</summary>
    public Task<long> Run(string plugin, string id, params object[] commands) => Ask<long>(plugin, id, commands);

    /// <summary>Recovers a diary, and returns its last sequence number and its texts.</summary>
    public Task<string> Show(string plugin, string id) => Ask<string>(plugin, id, [new Diary.Show()]);

    /// <summary>Describes the events after an offset: all, or those of a tag.</summary>
    public async Task<List<string>> Events(string plugin, string? tag = null, long after = 0)
    {
        if (plugin == Sql)
            SqlJournal.AwaitStart(System);
        var queries = PersistenceQuery.Get(System);
        IReadJournal journal = plugin == Sql
            ? queries.ReadJournalFor<SqlReadJournal>(SqlReadJournal.Identifier)
            : queries.ReadJournalFor<SmrReadJournal>(SmrReadJournal.Identifier);
        var query = tag is null
            ? ((ICurrentAllEventsQuery)journal).CurrentAllEvents(Offset.Sequence(after))
            : ((ICurrentEventsByTagQuery)journal).CurrentEventsByTag(tag, Offset.Sequence(after));
        var events = await query.RunWith(Sink.Seq<EventEnvelope>(), System.Materializer()).WaitAsync(Timeout);
        return
        [
            .. events.Select(static one =>
                $"{((Sequence)one.Offset).Value} {one.PersistenceId} {one.SequenceNr} {one.Event} [{string.Join(',', one.Tags.Order())}] "
                + $"{one.Timestamp}"),
        ];
    }

    public async Task<object?> Execute(string sql)
    {
        await using var command = Connection.CreateCommand();
        command.CommandText = sql;
        return await command.ExecuteScalarAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await System.Terminate();
        await Connection.DisposeAsync();
        if (Connection is NpgsqlConnection)
            OnServer($"DROP DATABASE {_database} WITH (FORCE)");
        _folder.Delete(recursive: true);
    }

    private static void OnServer(string sql)
    {
        using var server = new NpgsqlConnection(PostgreSqlServer.ConnectionString);
        server.Open();
        using var command = new NpgsqlCommand(sql, server);
        command.ExecuteNonQuery();
    }

    private async Task<T> Ask<T>(string plugin, string id, object[] commands)
    {
        var diary = System.ActorOf(Props.Create(() => new Diary(id, plugin)));
        var reply = default(T)!;
        foreach (var command in commands)
            reply = await diary.Ask<T>(command, Timeout);
        System.Stop(diary);
        return reply;
    }
}

/// <summary>Reports on the calling thread, so that a test can act between two pages.</summary>
internal sealed class InlineProgress(Action<JournalTransferProgress> report) : IProgress<JournalTransferProgress>
{
    public void Report(JournalTransferProgress value) => report(value);
}
