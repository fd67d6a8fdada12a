using Akka.Smr.Persistence.Protos;
using Google.Protobuf;

namespace Akka.Smr.Persistence.Store;

/// <content>Stores bytes that do not fit in one message. A blob is invisible until a command claims it, and expires otherwise.</content>
internal sealed partial class JournalMachine
{
    private const string ExpiryTimer = "uploads";
    private const string UploadExpired = "The parts of the write expired before it was complete. Nothing was stored. Write it again.";

    /// <summary>The time after its last part for which a blob can be claimed.</summary>
    private static readonly TimeSpan UploadLifetime = TimeSpan.FromMinutes(10);

    private static Guid KeyOf(ByteString blob) => new(blob.Span);

    private object? StagePart(StagePart part)
    {
        var id = KeyOf(part.Blob);
        var upload = UploadRow.Parser.ParseFrom(_uploads.Get(id) ?? []);
        _parts[(id, part.Number)] = part.Data.ToByteArray();
        upload.ReceivedParts++;
        upload.Parts = Math.Max(upload.Parts, part.Number + 1);
        upload.ExpiresAt = (Apply.ClusterTime + UploadLifetime).Ticks;
        _uploads[id] = upload.ToByteArray();
        if (!Timers.IsTimerActive(ExpiryTimer))
            Timers.StartSingleTimer(ExpiryTimer, new ExpireUploads(), UploadLifetime);
        return null;
    }

    /// <summary>Keeps a staged blob until it is deleted. Returns false if parts have expired, and true for no blob.</summary>
    private bool TryClaim(Blob? blob)
    {
        if (blob is null)
            return true;
        if (UploadRow.Parser.ParseFrom(_uploads.Get(KeyOf(blob.Id)) ?? []).ReceivedParts != blob.Parts)
            return false;
        _uploads.Remove(KeyOf(blob.Id));
        return true;
    }

    private byte[] BytesOf(Blob blob)
    {
        var (bytes, length) = (new byte[blob.Length], 0);
        for (var number = 0; number < blob.Parts; number++)
        {
            var part = _parts[(KeyOf(blob.Id), number)];
            part.CopyTo(bytes, length);
            length += part.Length;
        }

        return bytes;
    }

    private Part? ReadPart(ReadPart query) =>
        _parts.Get((KeyOf(query.Blob), query.Number)) is { } data ? new Part { Data = UnsafeByteOperations.UnsafeWrap(data) } : null;

    /// <summary>Deletes a claimed blob, if there is one.</summary>
    private void DeleteBlob(Blob? blob)
    {
        if (blob is not null)
            DeleteParts(KeyOf(blob.Id), blob.Parts);
    }

    private void DeleteParts(Guid blob, long parts)
    {
        _deletedBlobs[blob] = Numbers.ToRow(_deletedBlobs.Get(blob) is { } earlier ? Math.Max(Numbers.FromRow(earlier), parts) : parts);
        StartSweep();
    }

    private object? ExpireUploads()
    {
        var uploads = _uploads.Range(SweepRows);
        var expired = 0;
        foreach (var (blob, row) in uploads)
        {
            if (UploadRow.Parser.ParseFrom(row) is not { } upload || upload.ExpiresAt > Apply.ClusterTime.Ticks)
                continue;
            _uploads.Remove(blob);
            DeleteParts(blob, upload.Parts);
            expired++;
        }

        if (uploads.Count > expired || uploads.Count == SweepRows)
            Timers.StartSingleTimer(ExpiryTimer, new ExpireUploads(), expired > 0 ? SweepDelay : UploadLifetime / 10);
        return null;
    }
}
