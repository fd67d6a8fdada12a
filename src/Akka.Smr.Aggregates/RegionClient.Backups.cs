using Akka.Smr.Aggregates.Regions;

namespace Akka.Smr.Aggregates;

/// <content>Backing up and restoring the region.</content>
public sealed partial class RegionClient
{
    /// <summary>
    /// Writes a backup of all shards to one file, with their aggregates, sessions, timers, effects and events, while the region keeps
    /// running. The backup is one consistent cut, also during a split or merge: it has every command that was acknowledged before the call,
    /// and if it has a command, it has all that were acknowledged before that one was sent. New commands wait briefly while the cut is
    /// fixed; see <see cref="BackupSettings.MaxPause"/>. Restore the file with <see cref="RegionSettings.RestoreFrom"/>.
    /// The file also holds, in the same cut, the journal of the region's history, the other regions of this node that use that journal, and
    /// every region that has shared a transaction with one of them. Each is restored from this file under its own name.
    /// </summary>
    /// <param name="file">
    /// The path of the file. It appears only when it is complete, and is flushed to disk. An existing backup or empty file is replaced.
    /// A leading <c>~</c> is the home directory.
    /// </param>
    /// <param name="options">The options; null for the defaults.</param>
    /// <param name="cancellationToken">Cancels the backup with an <see cref="OperationCanceledException"/>.</param>
    /// <returns>The description of the backup, with the position of each shard.</returns>
    /// <exception cref="SmrRejectedException">A group has no leader, or a replica could not deliver its data.</exception>
    /// <exception cref="IOException">The file can't be written, or it exists and is not a backup.</exception>
    public Task<BackupInfo> Backup(string file, BackupOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(file);
        return _groups.Backups.ToFile(file, options ?? new(), cancellationToken);
    }

    /// <summary>
    /// Like <see cref="Backup(string, BackupOptions, CancellationToken)"/>, but writes to a stream. Nothing is written until the cut is
    /// fixed. After a later failure, the stream holds data that <see cref="SmrBackups"/> and a restore refuse.
    /// </summary>
    /// <param name="destination">The stream. It need not be seekable, and is neither flushed nor closed.</param>
    /// <param name="options">The options; null for the defaults.</param>
    /// <param name="cancellationToken">Cancels the backup with an <see cref="OperationCanceledException"/>.</param>
    /// <returns>The description of the backup, with the position of each shard.</returns>
    public Task<BackupInfo> Backup(Stream destination, BackupOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(destination);
        return _groups.Backups.ToStream(destination, options ?? new(), cancellationToken);
    }

    /// <summary>
    /// Resumes the timers and effects of all shards of a restored region, and allows splits and merges again. It is idempotent, and is done
    /// only when every shard has been restored and has resumed. It is rejected if a transaction with another region is partly applied.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait, not the command.</param>
    public Task<SmrResult<bool>> ResumeAfterRestore(CancellationToken cancellationToken = default) =>
        new RegionBackup(_coordinator, _groups).Resume(acceptsPartialTransactions: false, cancellationToken);
}
