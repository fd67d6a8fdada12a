using Akka.Smr.TestKit.Loop;

namespace Akka.Smr.TestKit.Storage;

/// <summary>
/// One file of a disk. Waiting writes are flushed together, in order, and each is acknowledged when its flush completes. The seed decides
/// what a crash leaves of a flush in progress.
/// </summary>
internal sealed class DiskFile(SimulatedDisk disk, EventLoop loop, string name, SeededRandom random)
{
    private readonly Queue<DiskWrite> _waiting = new();
    private readonly List<DiskWrite> _inFlight = [];
    private readonly List<Stack<RowChange>> _unflushed = [];
    private bool _flushing;
    private int _generation;

    public string Name => name;

    /// <summary>The stored rows. Files of several nodes have the same if they stand for connections to one database.</summary>
    public DiskRows Rows { get; set; } = new();

    public int Pending => _waiting.Count + _inFlight.Count;

    /// <summary>The descriptions of the writes that have not landed.</summary>
    public IEnumerable<string> PendingWrites => _inFlight.Concat(_waiting).Select(static write => $"{write}");

    public void Submit(DiskWrite write)
    {
        loop.Record(TraceKind.Disk, write.Process, write.Hash, $"{name} {write}");
        _waiting.Enqueue(write);
        StartFlush();
    }

    public void StartFlush()
    {
        if (_flushing)
            return;
        if (disk.IsStalled)
        {
            if (_waiting.Count > 0)
                loop.CountFault("write stalled");
            return;
        }

        while (_waiting.TryDequeue(out var write))
            _inFlight.Add(write);
        if (_inFlight.Count == 0)
            return;
        _flushing = true;
        var generation = _generation;
        At(disk.WriteLatency, "flush", () =>
        {
            if (generation != _generation)
                return;
            _flushing = false;
            if (disk.IsStalled)
            {
                loop.CountFault("write stalled");
                return;
            }

            CompleteFlush();
            StartFlush();
        });
    }

    /// <summary>
    /// Handles the death of the process. The operating system keeps what it has received. A transaction in progress takes effect completely
    /// or not at all.
    /// </summary>
    public void OnProcessDied()
    {
        if (_inFlight.Count > 0 && random.Chance(0.5))
            ApplyFirst(_inFlight.Count);
        Drop();
    }

    /// <summary>
    /// Handles a power loss. Flushed data is kept. A prefix of the other writes may survive, and the write after it may be torn.
    /// </summary>
    public void OnPowerLost(bool tears)
    {
        var survivors = random.Next(_unflushed.Count + 1);
        if (survivors < _unflushed.Count)
            loop.CountFault("flushed write lost");
        for (var i = _unflushed.Count - 1; i >= survivors; i--)
            Rows.Undo(_unflushed[i]);
        var isWhole = survivors == _unflushed.Count;
        _unflushed.Clear();
        if (isWhole && _inFlight.Count > 0)
        {
            var landed = random.Next(_inFlight.Count + 1);
            ApplyFirst(landed);
            if (tears && landed < _inFlight.Count && Rows.Tear(_inFlight[landed], random))
                disk.MarkCorrupt("write torn");
        }

        Drop();
    }

    public void Wipe()
    {
        Rows.Clear();
        _unflushed.Clear();
        Drop();
    }

    private void Drop()
    {
        _generation++;
        _flushing = false;
        _inFlight.Clear();
        _waiting.Clear();
    }

    private void ApplyFirst(int count)
    {
        foreach (var write in _inFlight.Take(count))
            TryApply(write, null);
    }

    private void CompleteFlush()
    {
        foreach (var write in _inFlight)
        {
            var error = Outcome(write);
            var what = error is null ? "written" : "failed";
            loop.At(loop.Now, new Callback(TraceKind.Disk, write.Process, what, write.Hash, () => write.Done(error)));
        }

        _inFlight.Clear();
    }

    private Exception? Outcome(DiskWrite write)
    {
        if (write.Fault is not null)
        {
            loop.CountFault(write.Fault switch
            {
                WriteFault.Rejected => "write rejected",
                WriteFault.Fails => "write failed",
                WriteFault.FailsButLands => "write failed but landed",
                _ => "write of unknown outcome",
            });
        }

        switch (write.Fault)
        {
            case WriteFault.Rejected:
                return new WriteRejectedException();
            case WriteFault.Fails:
                return new IOException("the write failed");
            case WriteFault.FailsButLands:
                TryApply(write, null);
                return new IOException("the write was reported as failed");
            case WriteFault.Unknown:
                MaybeApply(write);
                return new IOException("the outcome of the write is unknown");
            default:
                return disk.IsFull && write.NeedsSpace ? Full() : Flush(write);
        }
    }

    private IOException Full()
    {
        loop.CountFault("disk full");
        return new IOException("no space left on the disk");
    }

    private IOException? Flush(DiskWrite write)
    {
        if (!disk.AcknowledgesUnflushed)
            return TryApply(write, null);
        var undo = new Stack<RowChange>();
        if (TryApply(write, undo) is { } error)
            return error;
        _unflushed.Add(undo);
        At(disk.FlushLag, "flush late", () => _unflushed.Remove(undo));
        return null;
    }

    private void MaybeApply(DiskWrite write)
    {
        var generation = disk.PowerCycles;
        switch (random.Next(3))
        {
            case 0:
                TryApply(write, null);
                break;
            case 1:
                At(disk.LandingDelay, "land late", () =>
                {
                    if (generation == disk.PowerCycles)
                        TryApply(write, null);
                });
                break;
            default:
                break;
        }
    }

    private IOException? TryApply(DiskWrite write, Stack<RowChange>? undo)
    {
        try
        {
            Rows.Apply(write, undo);
            return null;
        }
        catch (IOException conflict)
        {
            return conflict;
        }
    }

    private void At(Latency latency, string what, Action action) =>
        loop.At(
            loop.Now + latency.Sample(random),
            new Callback(TraceKind.Disk, null, $"{disk.Node.Name} {name} {what}", (ulong)_inFlight.Count, action));
}
