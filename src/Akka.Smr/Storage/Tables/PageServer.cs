using Akka.Actor;
using Akka.Smr.Protocol.Compressing;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Storage.Tables;

/// <summary>
/// Serves the tables to other members and to backups. A member's page comes from one short read, so that a slow copy never holds back a
/// checkpoint. A backup needs the state as of its own cut, so it keeps a view open.
/// </summary>
internal sealed class PageServer(IActorContext context, ActorTimers timers, GroupSettings settings, TableFiles files)
{
    // The last page of each requester, for its further windows and its retries.
    private readonly Dictionary<IActorRef, (long Id, byte[] Bytes, ulong Digest)> _pages = [];
    private readonly SortedDictionary<long, Pin> _pins = [];
    private readonly MessageCompressor _compressor = MessageCompressor.Of(context.System);

    public void Serve(ReadTablePage request, CopyPosition position, IActorRef requester)
    {
        var (chunkBytes, offset) = (settings.SnapshotChunkBytes, request.Offset);
        var windowBytes = (long)settings.SnapshotWindowChunks * chunkBytes;
        if (!_pages.TryGetValue(requester, out var cached) || cached.Id != request.Id)
        {
            // Half a chunk is left for the last row, so that most pages need one window.
            var page = files.Summary is null
                ? TablePage.Refusal(PageStatus.Behind)
                : PageSource.Read(files.File, position, request.MinIndex, windowBytes - (chunkBytes / 2));
            if (page.Status == PageStatus.Behind)
                context.Parent.Tell(new CheckpointWanted(), context.Self);
            var bytes = page.Encode();
            (_pages[requester], offset) = (cached = (request.Id, bytes, SnapshotDigest.Of(bytes)), 0);
        }

        timers.StartSingleTimer(requester, new Expired(requester), settings.Raft.SnapshotTransferTimeout);
        for (var end = Math.Min(cached.Bytes.Length, offset + windowBytes); offset < end; offset += chunkBytes)
        {
            var part = cached.Bytes.AsMemory(offset, (int)Math.Min(chunkBytes, end - offset));
            var chunk = new TablePageChunk(request.Id, cached.Digest, cached.Bytes.Length, offset, part, offset + part.Length == end);
            _compressor.Tell(requester, chunk, context.Self, Traffic.Tables, part.Length);
        }
    }

    public void OnExpired(Expired expired) => _pages.Remove(expired.Requester);

    public void Add(PinTables request)
    {
        if (!(files.Summary?.Index <= request.Last))
            return;
        var view = files.File.OpenView();
        _pins[request.Pin] = new Pin(view, PageSource.ToBackup(view, settings.SnapshotChunkBytes).GetEnumerator());

        // The first read fixes what the view sees.
        TableSummary.Of(view);
    }

    public PinnedTablesRead Read(ReadPinnedTables request)
    {
        if (!_pins.TryGetValue(request.Pin, out var pin))
            return new PinnedTablesRead(default, IsLast: false);
        if (request.Part == pin.Part + 1 && pin.Parts.MoveNext())
            pin.Part++;
        return request.Part == pin.Part ? new(pin.Parts.Current.Bytes, pin.Parts.Current.IsLast) : new(default, IsLast: false);
    }

    public void Remove(long number)
    {
        if (!_pins.Remove(number, out var pin))
            return;
        pin.Parts.Dispose();
        pin.View.Dispose();
    }

    /// <summary>Ends all backups, because the file is about to be closed.</summary>
    public void RemoveAll()
    {
        foreach (var number in _pins.Keys.ToArray())
            Remove(number);
    }

    /// <summary>A requester has been silent for <c>raft.snapshot-transfer-timeout</c>.</summary>
    public sealed record Expired(IActorRef Requester) : ILocalMessage;

    private sealed record Pin(ITableView View, IEnumerator<(ReadOnlyMemory<byte> Bytes, bool IsLast)> Parts)
    {
        public int Part { get; set; } = -1;
    }
}
