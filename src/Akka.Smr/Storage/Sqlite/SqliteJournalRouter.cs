using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Smr.Model.Settings;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.Sql;

namespace Akka.Smr.Storage.Sqlite;

/// <summary>
/// The journal of a group on SQLite. It forwards each request to the instance of Akka.Persistence.Sql for the table that a
/// <see cref="TableChoice{T}"/> gives the persistence id. An instance starts when it is first needed.
/// </summary>
internal sealed class SqliteJournalRouter : UntypedActor
{
    private const string Configured = "configured-table";
    private const string Own = "own-table";

    private readonly PersistenceExtension _persistence = Persistence.Persistence.Instance.Apply(Context.System);
    private readonly TableChoice<SqliteEventTable> _choice;

    public SqliteJournalRouter()
    {
        // Akka.Persistence names a plugin's actor after its section.
        var id = Self.Path.Name;
        var settings = SqlPluginSettings.OfJournal(Context.System.Settings.Config, id);
        var connector = new SqlConnector(Context.System, settings.Section);
        _choice = new TableChoice<SqliteEventTable>(
            new SqliteEventTable(connector, settings, settings.JournalTable, $"{id}-{Configured}"),
            new SqliteEventTable(connector, settings, OwnTableRules.NameFor(settings)!, $"{id}-{Own}"));
    }

    /// <summary>Adds the two instances to sections that declare a router. Returns other sections as they are.</summary>
    /// <param name="config">The node's configuration, which takes precedence over the sections.</param>
    /// <param name="sections">The sections that are about to be added to it.</param>
    /// <param name="id">The id of a group's journal instance.</param>
    public static Config WithInstances(Config config, Config sections, string id)
    {
        if (sections.GetString($"{id}.class") != SqlPlugins.SqliteJournal)
            return sections;
        var merged = config.HasPath(id) ? PluginInstances.CopyOf(config, id, id).WithFallback(sections) : sections;
        var settings = SqlPluginSettings.OfJournal(merged, id);

        // An adapter's tags must not refer to the application's events. A deletion keeps the highest number without a further table.
        return ConfigurationFactory.ParseString($$"""
            {{id}}-{{Configured}}.class = "{{SqlPlugins.StockJournal}}, Akka.Persistence.Sql"
            {{id}}-{{Own}} {
              class = "{{SqlPlugins.StockJournal}}, Akka.Persistence.Sql"
              {{settings.MappingName}}.journal.table-name = "{{OwnTableRules.NameFor(settings)}}"
              {{settings.MappingName}}.tag.table-name = "{{OwnTableRules.TablePrefix}}{{settings.NameOf("tag.table-name")}}"
              delete-compatibility-mode = off
            }
            """)
            .WithFallback(PluginInstances.CopyOf(merged, id, $"{id}-{Configured}"))
            .WithFallback(PluginInstances.CopyOf(merged, id, $"{id}-{Own}"))
            .WithFallback(sections);
    }

    protected override void OnReceive(object message)
    {
        var id = message switch
        {
            WriteMessages write => write.Messages.OfType<AtomicWrite>().First().PersistenceId,
            ReplayMessages replay => replay.PersistenceId,
            DeleteMessagesTo delete => delete.PersistenceId,
            _ => null,
        };
        if (id is null)
            Unhandled(message);
        else if (_choice.Known(id) is { } table)
            _persistence.JournalFor(table.PluginId).Forward(message);
        else
            RunTask(() => Forward(message, id));
    }

    /// <summary>Answers as a journal does whose database has failed.</summary>
    private static void Fail(object request, Exception cause)
    {
        if (request is ReplayMessages replay)
            replay.PersistentActor.Tell(new ReplayMessagesFailure(cause));
        if (request is DeleteMessagesTo delete)
            delete.PersistentActor.Tell(new DeleteMessagesFailure(cause, delete.ToSequenceNr));
        if (request is not WriteMessages write)
            return;
        var writes = write.Messages.OfType<AtomicWrite>().ToList();
        write.PersistentActor.Tell(new WriteMessagesFailed(cause, writes.Count));
        foreach (var one in writes.SelectMany(static atomic => (IEnumerable<IPersistentRepresentation>)atomic.Payload))
            write.PersistentActor.Tell(new WriteMessageFailure(one, cause, write.ActorInstanceId), one.Sender);
    }

    /// <summary>The actor takes no other request meanwhile, which keeps their order.</summary>
    private async Task Forward(object request, string id)
    {
        var sender = Sender;
        try
        {
            var table = await _choice.TableOf(id).ConfigureAwait(true);
            _persistence.JournalFor(table.PluginId).Tell(request, sender);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            Fail(request, failure);
        }
    }
}
