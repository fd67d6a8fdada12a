using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Model.Settings;
using Akka.Smr.Runtime;
using Akka.Smr.Storage.Sql;

namespace Akka.Smr.Storage.PostgreSql;

/// <summary>The tables of the plugin instances that are on PostgreSQL. A plugin shares them with code that writes past it.</summary>
internal sealed class PostgreSqlStorage(ExtendedActorSystem system) : IExtension
{
    private readonly ConcurrentDictionary<string, EventTables> _journals = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, SnapshotTable> _stores = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<object, PostgreSqlSessions> _sessions = new();

    private Config Config => system.Settings.Config;

    public static PostgreSqlStorage Of(ActorSystem system) => PerSystem.Get(system, static system => new PostgreSqlStorage(system));

    /// <summary>Returns the tables of a journal instance; null if it is not on PostgreSQL.</summary>
    public EventTables? Journal(string id) =>
        Config.GetString($"{id}.class") == SqlPlugins.PostgreSqlJournal ? _journals.GetOrAdd(id, CreateJournal) : null;

    /// <summary>Returns the table of a snapshot store instance; null if it is not on PostgreSQL.</summary>
    public SnapshotTable? SnapshotStore(string id) =>
        Config.GetString($"{id}.class") == SqlPlugins.PostgreSqlSnapshotStore ? _stores.GetOrAdd(id, CreateStore) : null;

    public RowSerializer SerializerOf(string id) => new(system, Config.GetString($"{id}.serializer"));

    private EventTables CreateJournal(string id)
    {
        var settings = SqlPluginSettings.OfJournal(Config, id);
        return new EventTables(DatabaseOf(settings, "journal"), settings);
    }

    private SnapshotTable CreateStore(string id)
    {
        var settings = SqlPluginSettings.OfSnapshotStore(Config, id);
        return new SnapshotTable(DatabaseOf(settings, "snapshot-store"), settings);
    }

    /// <summary>A statement is cancelled when its caller has stopped waiting.</summary>
    private PostgreSqlDatabase DatabaseOf(SqlPluginSettings settings, string kind)
    {
        var section = settings.Section.WithFallback(Config.GetConfig($"akka.persistence.{kind}-plugin-fallback"));
        var connector = new SqlConnector(system, section);
        var sessions = _sessions.GetOrAdd(connector.Source, new PostgreSqlSessions(connector, PostgreSqlSessions.DefaultLease));
        return new PostgreSqlDatabase(sessions, section.GetTimeSpan("circuit-breaker.call-timeout"));
    }
}
