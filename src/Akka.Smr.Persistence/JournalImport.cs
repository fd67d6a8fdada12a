using System.Data.Common;
using Akka.Actor;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.Persistence.Transfer;

namespace Akka.Smr.Persistence;

/// <summary>
/// Copies the tables of Akka.Persistence.Sql into an empty replicated journal, and changes nothing in the database.
/// It keeps offsets, tags, writers, highest sequence numbers and snapshots, and deserializes nothing. Call <see cref="Copy"/> while the
/// application runs, stop its writers, and call <see cref="Finish"/>. A call that fails or is cancelled can be repeated, on any node.
/// </summary>
public sealed class JournalImport
{
    private readonly SqlTransfer _transfer;

    private JournalImport(SqlTransfer transfer) => _transfer = transfer;

    /// <summary>Prepares the transfer. It does not use the database yet.</summary>
    /// <param name="system">An actor system in which the journal is configured, as a member or as a proxy.</param>
    /// <param name="connection">A connection to SQLite or PostgreSQL. It is opened if necessary, and the caller disposes it.</param>
    /// <param name="tables">The tables of Akka.Persistence.Sql.</param>
    /// <param name="journal">The name of the replicated journal.</param>
    /// <exception cref="ArgumentException">The connection is to another kind of database.</exception>
    public static JournalImport FromSql(
        ActorSystem system, DbConnection connection, SqlTables tables, string journal = JournalPluginIds.DefaultName) =>
        new(new SqlTransfer(system, connection, tables, journal, isImport: true));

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
