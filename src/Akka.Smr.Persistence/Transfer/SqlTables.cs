using System.Data.Common;
using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Persistence.Model;
using Akka.Smr.Persistence.Protos;

namespace Akka.Smr.Persistence;

/// <summary>The tables and columns of Akka.Persistence.Sql, as the configuration of its plugins names them.</summary>
public sealed record SqlTables
{
    private const string DefaultJournalId = "akka.persistence.journal.sql";

    // The mappings that Akka.Persistence.Sql ships. They are repeated here, so that an application that has dropped it can still import.
    private static readonly Config JournalDefaults = ConfigurationFactory.ParseString("""
        table-mapping = default, tag-write-mode = TagTable, tag-separator = ";", delete-compatibility-mode = false
        default {
          journal.table-name = journal
          journal.columns {
            ordering = ordering, deleted = deleted, persistence-id = persistence_id, sequence-number = sequence_number, created = created
            tags = tags, message = message, identifier = identifier, manifest = manifest, writer-uuid = writer_uuid
          }
          metadata { table-name = journal_metadata, columns { persistence-id = persistence_id, sequence-number = sequence_number } }
          tag.table-name = tags
          tag.columns { ordering-id = ordering_id, tag-value = tag, persistence-id = persistence_id, sequence-nr = sequence_nr }
        }
        sqlite {
          journal.table-name = event_journal
          journal.columns {
            deleted = is_deleted, sequence-number = sequence_nr, created = timestamp, message = payload, identifier = serializer_id
          }
          metadata.columns.sequence-number = sequence_nr
        }
        postgresql {
          schema-name = public
          journal.table-name = event_journal
          journal.columns {
            deleted = is_deleted, sequence-number = sequence_nr, created = created_at, message = payload, identifier = serializer_id
          }
          metadata { table-name = metadata, columns.sequence-number = sequence_nr }
        }
        """);

    private static readonly Config SnapshotDefaults = ConfigurationFactory.ParseString("""
        table-mapping = default
        default.snapshot {
          table-name = snapshot
          columns {
            persistence-id = persistence_id, sequence-number = sequence_number, created = created, snapshot = snapshot
            manifest = manifest, serializerId = serializer_id
          }
        }
        sqlite.snapshot.columns { sequence-number = sequence_nr, snapshot = payload, created = created_at }
        postgresql {
          schema-name = public
          snapshot { table-name = snapshot_store, columns { sequence-number = sequence_nr, snapshot = payload, created = created_at } }
        }
        """);

    private SqlTables(Config journal, Config? snapshots)
    {
        JournalPlugin = journal.WithFallback(JournalDefaults);
        Journal = MappingOf(JournalPlugin);
        Snapshots = snapshots is null ? null : MappingOf(snapshots.WithFallback(SnapshotDefaults));
    }

    /// <summary>The default tables of Akka.Persistence.Sql: <c>journal</c>, <c>tags</c> and <c>snapshot</c>.</summary>
    public static SqlTables Default { get; } = new(Config.Empty, Config.Empty);

    /// <summary>The connection to the database with the snapshots; null if they are in the journal's database.</summary>
    public DbConnection? SnapshotConnection { get; init; }

    /// <summary>
    /// If true, an export omits the manifests of event adapters, for which the tables have no column. Otherwise it fails at the first one.
    /// </summary>
    public bool DropAdapterManifests { get; init; }

    internal Config JournalPlugin { get; }

    internal Config Journal { get; }

    internal Config? Snapshots { get; }

    /// <summary>The journal's section with the fallback of its configuration; null for <see cref="Default"/>.</summary>
    private Config? Configured { get; init; }

    /// <summary>Reads the table mapping, the tag mode and the deletion mode from the sections of the plugins.</summary>
    /// <param name="config">The whole configuration.</param>
    /// <param name="journalPluginId">The path of the journal's section.</param>
    /// <param name="snapshotPluginId">The path of the snapshot store's section; null to transfer no snapshots.</param>
    /// <exception cref="ConfigurationException">A section or its table mapping does not exist.</exception>
    public static SqlTables FromConfig(
        Config config,
        string journalPluginId = DefaultJournalId,
        string? snapshotPluginId = "akka.persistence.snapshot-store.sql")
    {
        ArgumentNullException.ThrowIfNull(config);
        ArgumentException.ThrowIfNullOrEmpty(journalPluginId);
        return new SqlTables(Section(journalPluginId), snapshotPluginId is null ? null : Section(snapshotPluginId))
        {
            Configured = Section(journalPluginId).WithFallback(ReplayFilterSettings.SectionOf(config, ReplayFilterSettings.PluginFallback)),
        };

        Config Section(string path) => config.HasPath(path)
            ? config.GetConfig(path)
            : throw new ConfigurationException(
                $"The configuration has no section {path}. Pass the id of the SQL plugin, or use SqlTables.Default.");
    }

    /// <summary>Returns the replay filter with which actors recover from these tables.</summary>
    internal ReplayFilterRow ReplayFilterIn(ActorSystem system) =>
        Configured is null ? ReplayFilterSettings.Of(system, DefaultJournalId) : ReplayFilterSettings.Of(system, Configured);

    private static Config MappingOf(Config plugin)
    {
        var name = plugin.GetString("table-compatibility-mode") ?? plugin.GetString("table-mapping");
        return plugin.HasPath(name)
            ? plugin.GetConfig(name).WithFallback(plugin.GetConfig("default"))
            : throw new ConfigurationException($"The SQL plugin has table-mapping = {name}, but no section of that name. Add the section.");
    }
}
