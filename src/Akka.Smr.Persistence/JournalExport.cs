using System.Data.Common;
using Akka.Actor;
using Akka.Smr.Persistence.Transfer;

namespace Akka.Smr.Persistence;

/// <summary>
/// Copies a replicated journal into empty tables of Akka.Persistence.Sql, and changes nothing in the journal.
/// It keeps offsets, tags, writers, highest sequence numbers and snapshots, and deserializes nothing. Call <see cref="Copy"/> while the
/// application runs, stop its writers, and call <see cref="Finish"/>. A call that fails or is cancelled can be repeated, on any node.
/// </summary>
public sealed class JournalExport
{
    private readonly SqlTransfer _transfer;

    private JournalExport(SqlTransfer transfer) => _transfer = transfer;

    /// <summary>Prepares the transfer. It does not use the database yet.</summary>
    /// <param name="system">An actor system in which the journal is configured, as a member or as a proxy.</param>
    /// <param name="connection">A connection to SQLite or PostgreSQL. It is opened if necessary, and the caller disposes it.</param>
    /// <param name="tables">The tables of Akka.Persistence.Sql.</param>
    /// <param name="journal">The name of the replicated journal.</param>
    /// <exception cref="ArgumentException">The connection is to another kind of database.</exception>
    public static JournalExport ToSql(
        ActorSystem system, DbConnection connection, SqlTables tables, string journal = JournalPluginIds.DefaultName) =>
        new(new SqlTransfer(system, connection, tables, journal, isImport: false));

    /// <summary>Copies the events and snapshots that are new since the last call. The journal stays in use.</summary>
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
}
