using System.Diagnostics;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Query;
using Akka.Persistence.Sql.Query;
using Akka.Smr.Benchmarks.Aggregates;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Persistence;
using Akka.Streams;
using Akka.Streams.Dsl;
using Npgsql;

namespace Akka.Smr.Benchmarks.Journals;

/// <summary>A node of Cluster.Sharding that also measures reads of its default journal.</summary>
internal sealed class JournalNode(NodeOptions options) : ClusterShardingNode(options)
{
    private static readonly TimeSpan RecoveryTimeout = TimeSpan.FromSeconds(30);

    private static JournalPluginIds Replicated => JournalPluginIds.Of(NodeConfiguration.Group);

    private bool IsReplicated => System.Settings.Config.GetString("akka.persistence.journal.plugin") == Replicated.Journal;

    /// <summary>The settings that make the nodes the members of a replicated journal, and that journal the default.</summary>
    public static string[] ReplicatedSettings =>
    [
        $"akka.extensions = [\"{typeof(ReplicatedJournalProvider).AssemblyQualifiedName}\"]",
        $"akka.smr.persistence.journals = [{NodeConfiguration.Group}]",
        $"akka.persistence.journal.plugin = {Replicated.Journal}",
        $"akka.persistence.snapshot-store.plugin = {Replicated.SnapshotStore}",
    ];

    /// <summary>The settings for a shared PostgreSQL database. They undo the tuning for SQLite, so the plugin has its defaults.</summary>
    public static string[] PostgresSettings(string connection) =>
    [
        .. NodeConfiguration.SharedPostgres(connection),
        "akka.persistence.journal.sql.replay-batch-size = 1000",
        "akka.persistence.journal.sql.plugin-dispatcher = akka.persistence.dispatchers.default-plugin-dispatcher",
        $"akka.persistence.query.journal.sql {{ connection-string = \"{connection}\", provider-name = \"PostgreSQL.15\" }}",
    ];

    public override async Task<object> Answer(NodeRequest request) => request.Journal switch
    {
        { ImportFrom: { } connection } => await Import(connection),
        { TaggedEvents: > 0 and var events, Limit: var limit } => await ReadTag(events, limit),
        { Actors: > 0 } recoveries => await Recover(recoveries.FirstActor, recoveries.Actors),
        _ => await base.Answer(request),
    };

    /// <summary>Returns the seconds of the copy and of the verification.</summary>
    private async Task<double[]> Import(string address)
    {
        await using var connection = new NpgsqlConnection(address);
        var import = JournalImport.FromSql(System, connection, SqlTables.Default, NodeConfiguration.Group);
        var clock = Stopwatch.StartNew();
        await import.Copy();
        var copied = clock.Elapsed;
        await import.Finish();
        return [copied.TotalSeconds, (clock.Elapsed - copied).TotalSeconds];
    }

    /// <summary>Returns the number of events that were read, and the seconds.</summary>
    private async Task<double[]> ReadTag(int events, TimeSpan limit)
    {
        IEventsByTagQuery journal = IsReplicated
            ? PersistenceQuery.Get(System).ReadJournalFor<SmrReadJournal>(Replicated.ReadJournal)
            : PersistenceQuery.Get(System).ReadJournalFor<SqlReadJournal>(SqlReadJournal.Identifier);
        var clock = Stopwatch.StartNew();
        var read = await journal.EventsByTag(SeededDatabase.Tag, Offset.NoOffset()).Take(events).TakeWithin(limit)
            .RunAggregate(0, static (count, _) => count + 1, System.Materializer());
        return [read, clock.Elapsed.TotalSeconds];
    }

    /// <summary>Recovers actors one after another, and returns the milliseconds of each.</summary>
    private async Task<double[]> Recover(int first, int count)
    {
        var times = new double[count];
        for (var i = 0; i < count; i++)
        {
            var (id, start) = (SeededDatabase.IdOf(first + i), Stopwatch.GetTimestamp());
            var replayed = await System.ActorOf(Props.Create(() => new ReplayCounter(id))).Ask<int>("count", RecoveryTimeout);
            times[i] = replayed == SeededDatabase.EventsPerActor
                ? Stopwatch.GetElapsedTime(start).TotalMilliseconds
                : throw new InvalidDataException($"{id} has recovered {replayed} events instead of {SeededDatabase.EventsPerActor}.");
        }

        return times;
    }

    /// <summary>Replies with the number of its replayed events, and stops.</summary>
    private sealed class ReplayCounter(string id) : UntypedPersistentActor
    {
        private int _events;

        public override string PersistenceId => id;

        protected override void OnRecover(object message) => _events += message is RecoveryCompleted ? 0 : 1;

        protected override void OnCommand(object message)
        {
            Sender.Tell(_events);
            Context.Stop(Self);
        }
    }
}

/// <summary>The work of a <see cref="Verb.Journal"/> request: an import, a query by tag or recoveries.</summary>
internal sealed record JournalWork(
    string? ImportFrom = null, int TaggedEvents = 0, TimeSpan Limit = default, int FirstActor = 0, int Actors = 0);
