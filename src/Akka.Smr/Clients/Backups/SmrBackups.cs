using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr;

/// <summary>Inspects backup files of groups, regions and clusters. It needs neither an actor system nor the application's types.</summary>
public static class SmrBackups
{
    /// <summary>Describes a backup. It reads only the table of contents; see <see cref="Verify"/>.</summary>
    /// <param name="file">The path of the file. A leading <c>~</c> is the home directory.</param>
    /// <exception cref="InvalidDataException">The file is not a backup, is corrupt, or was written by a newer version.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static BackupInfo Describe(string file) => Open(file).Describe();

    /// <summary>
    /// Reads a whole backup with bounded memory, and checks all checksums and that its log and events have no holes. It does not
    /// deserialize the application's data, so it cannot show that the current code can read that data.
    /// </summary>
    /// <param name="file">The path of the file. A leading <c>~</c> is the home directory.</param>
    /// <param name="progress">Receives progress reports; null for none.</param>
    /// <param name="cancellationToken">Cancels the check with an <see cref="OperationCanceledException"/>.</param>
    /// <returns>The description of the backup.</returns>
    /// <exception cref="InvalidDataException">The file is not a backup, is corrupt, or was written by a newer version.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static BackupInfo Verify(string file, IProgress<BackupProgress>? progress = null, CancellationToken cancellationToken = default)
    {
        var archive = Open(file);
        var info = archive.Describe();
        var (total, done, reported) = (info.Groups.Sum(static group => group.TotalBytes), 0L, 0L);
        foreach (var group in archive.Manifest.Groups)
        {
            foreach (var bytes in Check(new BackupFile(archive, group)))
            {
                cancellationToken.ThrowIfCancellationRequested();
                done += bytes;
                if (done - reported < BackupBlock.MaxBytes)
                    continue;
                reported = done;
                progress?.Report(new BackupProgress(group.Name, done, total));
            }

            progress?.Report(new BackupProgress(group.Name, done, total));
        }

        return info;
    }

    private static BackupArchive Open(string file)
    {
        ArgumentException.ThrowIfNullOrEmpty(file);
        return BackupArchive.Open(ValueText.ExpandHome(file));
    }

    /// <summary>Reads all data of a group, and returns the size of each item.</summary>
    private static IEnumerable<int> Check(BackupFile backup)
    {
        var digest = default(SnapshotDigest);
        foreach (var piece in backup.SnapshotPieces())
        {
            digest.Append(piece.Span);
            yield return piece.Length;
        }

        if (backup.Header.Snapshot is { Length: > 0 } snapshot && snapshot.Digest != digest.Value)
            throw BackupBlock.Corrupt("its snapshot does not match the digest that the replica recorded");
        foreach (var page in backup.TablePages())
            yield return sizeof(int) + page.Length;
        foreach (var entry in backup.Entries())
            yield return entry.Size;
        foreach (var _ in backup.LaterReceipts())
            yield return 0; // They are not part of the reported total.
        foreach (var filled in backup.EventChunks())
            yield return BackupChunk.SizeOf(filled.Chunk with { Length = filled.Events.Length });
    }
}
