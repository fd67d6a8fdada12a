using System.Runtime.CompilerServices;
using Akka.Smr.Clients;
using Akka.Smr.Clients.Backups;
using Akka.Smr.Protocol.Messages;

namespace Akka.Smr;

/// <content>Taking backups.</content>
public sealed partial class SmrClient
{
    internal BackupSettings BackupSettings { get; init; } = new();

    /// <summary>
    /// Writes a compressed backup of the group to a file. It contains the state with all sessions, timers and effects, the retained events,
    /// and the replica's log, so that earlier indexes can be restored too. It includes every command that was acknowledged before the call.
    /// If the group has no leader for <c>request-timeout</c>, the backup instead holds the replica's whole log, including entries that may
    /// not have been committed. The data is read from this node's replica, or from any other, while the group keeps running. Use
    /// <c>restore-from</c> to bootstrap a new group from the file.
    /// </summary>
    /// <param name="file">
    /// The path of the file. It appears only when it is complete, and is flushed to disk. An existing backup or empty file is replaced.
    /// A leading <c>~</c> is the home directory.
    /// </param>
    /// <param name="cancellationToken">Cancels the backup with an <see cref="OperationCanceledException"/>.</param>
    /// <returns>The last index in the backup.</returns>
    /// <exception cref="SmrRejectedException">No replica could deliver the backup.</exception>
    /// <exception cref="IOException">The file can't be written, or it exists and is not a backup.</exception>
    public Task<long> Backup(string file, CancellationToken cancellationToken = default)
    {
        return IndexOf(Backup(file, new BackupOptions(), cancellationToken));

        static async Task<long> IndexOf(Task<BackupInfo> backup) => (await backup.ConfigureAwait(false)).Groups[0].Index;
    }

    /// <summary>Like <see cref="Backup(string, CancellationToken)"/>, with options such as progress reports.</summary>
    /// <param name="file">The path of the file.</param>
    /// <param name="options">The options.</param>
    /// <param name="cancellationToken">Cancels the backup with an <see cref="OperationCanceledException"/>.</param>
    /// <returns>The description of the backup.</returns>
    [OverloadResolutionPriority(-1)] // Keeps a default second argument bound to the overload without options.
    public Task<BackupInfo> Backup(string file, BackupOptions options, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(file);
        ArgumentNullException.ThrowIfNull(options);
        return BackupWriter.ToFile(
            System, file, stream => BackupAttempt.OfGroup(this, stream, options, cancellationToken), cancellationToken);
    }

    /// <summary>
    /// Like <see cref="Backup(string, CancellationToken)"/>, but writes to a stream. Nothing is written until a replica has fixed the
    /// backup's position. After a later failure, the stream holds data that <see cref="SmrBackups"/> and a restore refuse.
    /// </summary>
    /// <param name="destination">The stream. It need not be seekable, and is neither flushed nor closed.</param>
    /// <param name="options">The options; null for the defaults.</param>
    /// <param name="cancellationToken">Cancels the backup with an <see cref="OperationCanceledException"/>.</param>
    /// <returns>The description of the backup.</returns>
    [OverloadResolutionPriority(-1)]
    public Task<BackupInfo> Backup(Stream destination, BackupOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(destination);
        return BackupWriter.Logged(System, "a stream", BackupAttempt.OfGroup(this, destination, options ?? new(), cancellationToken));
    }

    internal Task<SmrResult<BackupPart>> AskForBackup(ReadBackup request, string? at, CancellationToken cancellationToken) =>
        Calls.Administer<BackupPart>(request, cancellationToken, at);
}
