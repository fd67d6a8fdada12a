using Akka.Smr.Persistence.Protos;
using Akka.Smr.StateMachines;
using Google.Protobuf;

namespace Akka.Smr.Persistence.Store;

/// <summary>Stores bytes that do not fit in one message. A blob is invisible until a command claims it, and expires otherwise.</summary>
internal sealed class BlobTable(JournalTables tables, ApplyContext apply, ReplicatedTimers timers, SweepTimer sweep)
{
    private const string ExpiryTimer = "uploads";

    /// <summary>The time after its last part for which a blob can be claimed.</summary>
    private static readonly TimeSpan UploadLifetime = TimeSpan.FromMinutes(10);

    /// <summary>The failure of a command that cannot claim its blob.</summary>
    public static CommandFailure Expired { get; } =
        new("The parts of the write expired before it was complete. Nothing was stored. Write it again.");

    public object? Stage(StagePart part)
    {
        var id = KeyOf(part.Blob);
        var upload = UploadRow.Parser.ParseFrom(tables.Uploads.Get(id) ?? []);
        tables.Parts[(id, part.Number)] = part.Data.ToByteArray();
        upload.ReceivedParts++;
        upload.Parts = Math.Max(upload.Parts, part.Number + 1);
        upload.ExpiresAt = (apply.ClusterTime + UploadLifetime).Ticks;
        tables.Uploads[id] = upload.ToByteArray();
        if (!timers.IsTimerActive(ExpiryTimer))
            timers.StartSingleTimer(ExpiryTimer, new ExpireUploads(), UploadLifetime);
        return null;
    }

    /// <summary>Keeps a staged blob until it is deleted. Returns false if parts have expired, and true for no blob.</summary>
    public bool TryClaim(Blob? blob)
    {
        if (blob is null)
            return true;
        if (UploadRow.Parser.ParseFrom(tables.Uploads.Get(KeyOf(blob.Id)) ?? []).ReceivedParts != blob.Parts)
            return false;
        tables.Uploads.Remove(KeyOf(blob.Id));
        return true;
    }

    public byte[] BytesOf(Blob blob)
    {
        var (bytes, length) = (new byte[blob.Length], 0);
        for (var number = 0; number < blob.Parts; number++)
        {
            var part = tables.Parts[(KeyOf(blob.Id), number)];
            part.CopyTo(bytes, length);
            length += part.Length;
        }

        return bytes;
    }

    public Part? Read(ReadPart query) => tables.Parts.Get((KeyOf(query.Blob), query.Number)) is { } data
        ? new Part { Data = UnsafeByteOperations.UnsafeWrap(data) }
        : null;

    /// <summary>Returns and removes a part of a claimed blob.</summary>
    public byte[] Take(Blob blob, int number)
    {
        var part = tables.Parts[(KeyOf(blob.Id), number)];
        tables.Parts.Remove((KeyOf(blob.Id), number));
        return part;
    }

    /// <summary>Deletes a claimed blob, if there is one.</summary>
    public void Delete(Blob? blob)
    {
        if (blob is not null)
            DeleteParts(KeyOf(blob.Id), blob.Parts);
    }

    /// <summary>Removes the next parts of deleted blobs.</summary>
    public void RemoveDeleted()
    {
        var left = SweepTimer.Rows;
        while (left > 0 && tables.DeletedBlobs.Range(1) is [var (blob, row)])
        {
            var parts = (int)Numbers.FromRow(row);
            for (; parts > 0 && left > 0; left--)
                tables.Parts.Remove((blob, --parts));
            if (parts > 0)
                tables.DeletedBlobs[blob] = Numbers.ToRow(parts);
            else
                tables.DeletedBlobs.Remove(blob);
        }
    }

    public object? Expire()
    {
        var uploads = tables.Uploads.Range(SweepTimer.Rows);
        var expired = 0;
        foreach (var (blob, row) in uploads)
        {
            if (UploadRow.Parser.ParseFrom(row) is not { } upload || upload.ExpiresAt > apply.ClusterTime.Ticks)
                continue;
            tables.Uploads.Remove(blob);
            DeleteParts(blob, upload.Parts);
            expired++;
        }

        if (uploads.Count > expired || uploads.Count == SweepTimer.Rows)
            timers.StartSingleTimer(ExpiryTimer, new ExpireUploads(), expired > 0 ? SweepTimer.Delay : UploadLifetime / 10);
        return null;
    }

    private static Guid KeyOf(ByteString blob) => new(blob.Span);

    private void DeleteParts(Guid blob, long parts)
    {
        tables.DeletedBlobs[blob] =
            Numbers.ToRow(tables.DeletedBlobs.Get(blob) is { } earlier ? Math.Max(Numbers.FromRow(earlier), parts) : parts);
        sweep.StartUnlessActive();
    }
}
