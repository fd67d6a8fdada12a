using System.IO.Pipelines;
using Akka.Smr.Coordination.Etcd.Protos;
using Google.Protobuf;
using Grpc.Core;

namespace Akka.Smr.Coordination.Etcd.Services;

/// <summary>Sends a backup of the group as etcd's snapshot stream.</summary>
internal static class SnapshotDownload
{
    private const int BlobBytes = 32 << 10;

    // etcdctl keeps a file only if its length is that of whole sectors and a SHA-256. It does not check the hash.
    private const int SectorBytes = 512;
    private const int HashBytes = 32;

    /// <summary>Returns false if no leader has confirmed the backup.</summary>
    public static async Task<bool> Send(
        SmrClient group, IServerStreamWriter<SnapshotResponse> responses, CancellationToken cancellationToken)
    {
        var pipe = new Pipe();
        var writing = Write(group, pipe.Writer, cancellationToken);
        using var backup = pipe.Reader.AsStream();
        var (buffer, tail, length) = (new byte[BlobBytes], new byte[HashBytes], 0L);
        while (await backup.ReadAsync(buffer, cancellationToken).ConfigureAwait(false) is > 0 and var count)
        {
            await SendBlob(ByteString.CopyFrom(buffer, 0, count)).ConfigureAwait(false);
            var kept = Math.Min(count, HashBytes);
            tail = [.. tail.AsSpan(kept), .. buffer.AsSpan(count - kept, kept)];
            length += count;
        }

        var isConfirmed = await writing.ConfigureAwait(false);

        // A reader finds the manifest through the last bytes of a backup, so the padding ends with a copy of them.
        await SendBlob(ByteString.CopyFrom([.. new byte[SectorBytes - (length % SectorBytes)], .. tail])).ConfigureAwait(false);
        return isConfirmed;

        Task SendBlob(ByteString blob) => responses.WriteAsync(new SnapshotResponse { Blob = blob }, cancellationToken);
    }

    // The reader of the pipe gets any failure.
    private static async Task<bool> Write(SmrClient group, PipeWriter destination, CancellationToken cancellationToken)
    {
        try
        {
            var written = await group.Backup(destination.AsStream(), null, cancellationToken).ConfigureAwait(false);
            await destination.CompleteAsync().ConfigureAwait(false);
            return written.Groups[0].IsConfirmed;
        }
        catch (Exception failure)
        {
            await destination.CompleteAsync(failure).ConfigureAwait(false);
            return false;
        }
    }
}
