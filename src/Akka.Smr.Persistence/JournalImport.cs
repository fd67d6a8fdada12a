using System.Data.Common;
using Akka.Actor;
using Akka.Smr.Persistence.Clients;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.Persistence.Transfer;
using Akka.Smr.Persistence.Transfer.Plugin;

namespace Akka.Smr.Persistence;

/// <summary>
/// Copies the data of other Akka.Persistence plugins into an empty replicated journal, and changes nothing in their database.
/// Call <see cref="Copy"/> while the application runs, stop its writers, and call <see cref="Finish"/>.
/// A call that fails or is cancelled can be repeated, on any node.
/// </summary>
public sealed class JournalImport
{
    private readonly TransferRunner _transfer;

    private JournalImport(TransferRunner transfer) => _transfer = transfer;

    /// <summary>
    /// Prepares an import from the tables of Akka.Persistence.Sql, without using the database yet. The import keeps offsets, tags, writers,
    /// highest sequence numbers and snapshots, and deserializes nothing.
    /// </summary>
    /// <param name="system">An actor system in which the journal is configured, as a member or as a proxy.</param>
    /// <param name="connection">A connection to SQLite or PostgreSQL. It is opened if necessary, and the caller disposes it.</param>
    /// <param name="tables">The tables of Akka.Persistence.Sql.</param>
    /// <param name="journal">The name of the replicated journal.</param>
    /// <exception cref="ArgumentException">The connection is to another kind of database.</exception>
    public static JournalImport FromSql(
        ActorSystem system, DbConnection connection, SqlTables tables, string journal = JournalPluginIds.DefaultName) =>
        new(new SqlTransfer(system, connection, tables, journal, isImport: true));

    /// <summary>
    /// Prepares an import through the journal and the snapshot store of any plugin. The import keeps sequence numbers and snapshots, but
    /// gives the events new offsets, in an order that holds only within each persistence id.
    /// </summary>
    /// <param name="system">An actor system with both journals, and with the application's types, serializers and event adapters.</param>
    /// <param name="source">The plugins to read.</param>
    /// <param name="journal">The name of the replicated journal.</param>
    /// <exception cref="ArgumentException">A plugin is not configured, or belongs to the target.</exception>
    public static JournalImport FromPlugin(ActorSystem system, JournalImportSource source, string journal = JournalPluginIds.DefaultName)
    {
        ArgumentNullException.ThrowIfNull(system);
        ArgumentNullException.ThrowIfNull(source);
        var target = JournalPluginIds.Of(journal);

        // The extension adds the sections of Akka's own plugins.
        Akka.Persistence.Persistence.Instance.Apply(system);
        foreach (var plugin in new[] { source.JournalPluginId, source.SnapshotPluginId ?? source.JournalPluginId })
        {
            if (plugin == target.Journal || plugin == target.SnapshotStore || !system.Settings.Config.HasPath($"{plugin}.class"))
                throw new ArgumentException($"\"{plugin}\" must be the configuration path of one of the source's plugins.", nameof(source));
        }

        return new(new PluginImport(JournalGroups.Of(system).Client(journal), source));
    }

    /// <summary>Copies the events and snapshots that are new since the last call. The first call closes the journal.</summary>
    /// <param name="progress">Receives the progress after each page. The progress is also logged every five seconds.</param>
    /// <param name="cancellationToken">Interrupts the call. What was copied stays.</param>
    /// <exception cref="JournalTransferException">The target holds other data, or a table or row is not usable.</exception>
    public Task<JournalTransferProgress> Copy(
        IProgress<JournalTransferProgress>? progress = null, CancellationToken cancellationToken = default) =>
        _transfer.Run(finishes: false, progress, cancellationToken);

    /// <summary>
    /// Copies the rest, compares all events and snapshots with their source, corrects the copy, and makes the target ready for use. All
    /// writers of the source must have stopped.
    /// </summary>
    /// <param name="progress">Receives the progress after each page. The progress is also logged every five seconds.</param>
    /// <param name="cancellationToken">Interrupts the call. What was copied stays.</param>
    /// <exception cref="JournalTransferException">As for <see cref="Copy"/>, or the source has changed during the call.</exception>
    public Task<JournalTransferProgress> Finish(
        IProgress<JournalTransferProgress>? progress = null, CancellationToken cancellationToken = default) =>
        _transfer.Run(finishes: true, progress, cancellationToken);

    /// <summary>Returns true if <see cref="Finish"/> has succeeded for this journal, in this process or in another.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task<bool> IsFinished(CancellationToken cancellationToken = default) =>
        (await _transfer.Client.Query<ImportRow>(new GetImport(), 0, cancellationToken).ConfigureAwait(false)).Value.Finished;
}
