using System.Security.Cryptography;
using Akka.Shared;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Clients;

/// <summary>Writes a backup to a file, part by part as a replica delivers it.</summary>
internal static class BackupWriter
{
    // A newer snapshot may replace the one that is being read, which forces a new attempt.
    private const int Attempts = 3;

    private const string WalSuffix = "-wal";

    /// <summary>
    /// Writes the file and returns the last index in the backup. Each part is requested by its cursor, from the node that delivered the
    /// previous part.
    /// </summary>
    public static async Task<long> Write(
        string file, Func<ReadOnlyMemory<byte>, string?, Task<BackupPart>> readPart, CancellationToken cancellationToken)
    {
        file = Path.GetFullPath(ValueText.ExpandHome(file));
        ThrowIfOtherData(file);
        var unfinished = $"{file}.part";
        ReadOnlyMemory<byte> startCursor = default;
        try
        {
            for (var attempt = 1; ; attempt++)
            {
                try
                {
                    var index = await WriteOnce(unfinished, startCursor, readPart, cancellationToken).ConfigureAwait(false);
                    DurableFiles.Replace(unfinished, file);
                    DurableFiles.FlushFolder(Path.GetDirectoryName(file)!);
                    return index;
                }
                catch (SmrRejectedException rejected) when (attempt < Attempts)
                {
                    // Start over. If the group has lost its majority, a backup of what one replica still has is better than none.
                    if (rejected.Reason == SmrRejection.NoLeader)
                        startCursor = BackupCursor.StartFromLocalState;
                }
            }
        }
        finally
        {
            File.Delete(unfinished);
        }
    }

    private static void ThrowIfOtherData(string file)
    {
        if (File.Exists(file) && (IsOpenDatabase(file) || !BackupHeader.IsEmptyOrBackup(file)))
        {
            throw new IOException(
                $"Cannot write the backup to \"{file}\": the file exists and is not a backup, so its data would be lost. "
                + "Choose another path, or delete the file if it is no longer needed.");
        }
    }

    // The files of an open SQLite database are recognized by their names. The write-ahead log may be empty, and closing a handle of the
    // database would release all POSIX locks that this process holds on it.
    private static bool IsOpenDatabase(string file) =>
        File.Exists(file + WalSuffix) || (file.EndsWith(WalSuffix, StringComparison.Ordinal) && File.Exists(file[..^WalSuffix.Length]));

    private static async Task<long> WriteOnce(
        string file,
        ReadOnlyMemory<byte> startCursor,
        Func<ReadOnlyMemory<byte>, string?, Task<BackupPart>> readPart,
        CancellationToken cancellationToken)
    {
        var stream = File.Create(file);
        await using (stream.ConfigureAwait(false))
        {
            using var digest = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
            var part = await readPart(startCursor, null).ConfigureAwait(false);
            while (true)
            {
                digest.AppendData(part.Bytes.Span);
                await stream.WriteAsync(part.Bytes, cancellationToken).ConfigureAwait(false);
                if (part.Next.IsEmpty)
                    break;
                part = await readPart(part.Next, part.Address).ConfigureAwait(false);
            }

            await stream.WriteAsync(digest.GetHashAndReset(), cancellationToken).ConfigureAwait(false);
            DurableFiles.Flush(stream);
            return part.Index;
        }
    }
}
