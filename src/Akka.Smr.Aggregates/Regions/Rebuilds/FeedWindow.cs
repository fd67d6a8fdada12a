#pragma warning disable RS0030 // The shards of a node share the windows, and call them from their own threads.

using Akka.Actor;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Regions.Rebuilds;

/// <summary>Fills <see cref="SliceEvents"/> from the feeds that its callers need, and keeps them current. Thread-safe.</summary>
/// <param name="clock">The node's clock.</param>
/// <param name="firstSlice">The slice for which the window is opened.</param>
/// <param name="maxBytes">The limit for the events.</param>
internal sealed class FeedWindow(TaskClock clock, int firstSlice, long maxBytes)
{
    /// <summary>A caller that waits for a scan asks again many times within this time.</summary>
    public static readonly TimeSpan InUseFor = TimeSpan.FromSeconds(2);

    // A caller may hold back its aggregate while this many new events are read.
    private const int MaxAwaitedEvents = 1000;

    // Reading an event by its link costs about as much as scanning this many.
    private const int EventsPerLink = 300;

    private readonly Lock _gate = new();
    private readonly Dictionary<int, Scan> _scans = [];
    private SliceEvents? _events = new(maxBytes);
    private long _scannedBytes;
    private bool _hasUnlinkedEvents;
    private TimeSpan _usedAt = clock.Now;

    // The lowest slice that a caller has recently asked for.
    private (int Slice, TimeSpan At) _lowest = (firstSlice, clock.Now);

    public bool IsClosed => Volatile.Read(ref _events) is null;

    /// <summary>True if the feeds need so many windows that following the links is faster, and if all their events have links.</summary>
    public bool CostsMoreThanLinks
    {
        get
        {
            lock (_gate)
                return !_hasUnlinkedEvents && _scannedBytes / EventsPerLink > maxBytes;
        }
    }

    /// <summary>Returns true if the window covers a slice. It then counts as used.</summary>
    public bool TryUse(int slice)
    {
        lock (_gate)
        {
            if (_events?.Covers(slice) != true)
                return false;
            _usedAt = clock.Now;
            if (slice <= _lowest.Slice || _usedAt - _lowest.At > InUseFor)
                _lowest = (slice, _usedAt);
            return true;
        }
    }

    /// <summary>Frees the events and ends the scans, unless the window was used within a time. Returns true if it is closed.</summary>
    public bool CloseIfIdle(TimeSpan time)
    {
        lock (_gate)
        {
            if (clock.Now - _usedAt >= time)
                _events = null;
            return IsClosed;
        }
    }

    /// <inheritdoc cref="IHistoryReader.IsScanning" />
    public bool IsScanning(IReadOnlyList<int> shards)
    {
        lock (_gate)
            return shards.Any(shard => _scans.GetValueOrDefault(shard) is { IsLong: true, Reading.IsCompleted: false });
    }

    /// <summary>Waits until the window has the present events of a feed, or is closed. A cancellation does not end the scan.</summary>
    public async Task CatchUp(int shard, SmrClient feed, CancellationToken cancellation)
    {
        Scan scan;
        long seen;
        lock (_gate)
        {
            _scans.TryAdd(shard, new Scan(shard));
            scan = _scans[shard];
            seen = scan.LastEvent;
        }

        var end = (await feed.FeedRange(count: 0, cancellation).ConfigureAwait(false)).Last;

        // A fork has lost events that the window has.
        if (end < seen)
            CloseIfIdle(TimeSpan.Zero);
        while (Continue(scan, feed, end) is { } reading)
        {
            if (await reading.WaitAsync(cancellation).ConfigureAwait(false) is { } failure)
                throw failure;
        }
    }

    /// <summary>Returns the rows of an id; null if the window no longer covers it.</summary>
    /// <param name="id">The aggregate's id.</param>
    /// <param name="shards">All shards that have served its slice.</param>
    public List<HistoryRow>? RowsOf(string id, IReadOnlyList<int> shards)
    {
        lock (_gate)
        {
            // A single feed can only lack its first events, which their numbers show.
            var mayHaveGaps = shards.Count > 1 && shards.Any(shard => _scans.GetValueOrDefault(shard) is not { LacksEvents: false });
            return _events?.RowsOf(id, mayHaveGaps);
        }
    }

    /// <summary>Returns the read that advances a scan; null if it has reached an offset.</summary>
    private Task<AkkaException?>? Continue(Scan scan, SmrClient feed, long end)
    {
        lock (_gate)
        {
            if (!IsBefore(scan, end))
                return null;
            if (scan.Reading is not { IsCompleted: false })
            {
                scan.IsLong = scan.Position == 0 || end - scan.Position > MaxAwaitedEvents;
                scan.Reading = ReadTo(scan, feed, end);
            }

            return scan.Reading;
        }
    }

    private bool IsBefore(Scan scan, long end) => !IsClosed && scan.Position < end;

    /// <summary>Returns a failure instead of throwing it, because no caller may be waiting.</summary>
    private async Task<AkkaException?> ReadTo(Scan scan, SmrClient feed, long end)
    {
        while (IsBefore(scan, end))
        {
            try
            {
                var page = await feed.ReadRaw(scan.Position, CancellationToken.None).ConfigureAwait(false);
                if (page.FollowsLost)
                    CloseIfIdle(TimeSpan.Zero);
                else
                    Add(scan, page);
            }
            catch (AkkaException failure)
            {
                return failure;
            }
        }

        return null;
    }

    private void Add(Scan scan, RawPage page)
    {
        lock (_gate)
        {
            scan.LacksEvents |= page.FollowsTrimmed;
            _scannedBytes += page.Events.Length;
            while (RawPage.TryTake(ref page, out var next))
            {
                // The events without links are the first of a feed.
                _hasUnlinkedEvents |= scan.LastEvent == 0 && !FeedEvent.AreLinked(FeedEvent.FieldsOf(next.Payload));
                scan.LastEvent = next.Sequence;
                _events?.Add(scan.Shard, next);
            }

            scan.Position = page.First - 1;
            _events?.Shrink(_lowest.Slice);
        }
    }

    /// <summary>The progress in one feed. It changes only under the lock, and only by its one read at a time.</summary>
    private sealed class Scan(int shard)
    {
        public int Shard => shard;

        /// <summary>The offset after which the scan continues.</summary>
        public long Position { get; set; }

        /// <summary>The offset of the last event that was read.</summary>
        public long LastEvent { get; set; }

        /// <summary>True if the scan has passed trimmed events.</summary>
        public bool LacksEvents { get; set; }

        /// <summary>The last read.</summary>
        public Task<AkkaException?>? Reading { get; set; }

        /// <summary>True if that read may take longer than a caller can hold back its aggregate.</summary>
        public bool IsLong { get; set; }
    }
}
