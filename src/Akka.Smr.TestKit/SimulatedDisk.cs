using Akka.Smr.Storage.Disks;
using Akka.Smr.Storage.Tables;
using Akka.Smr.TestKit.Loop;
using Akka.Smr.TestKit.Storage;

namespace Akka.Smr.TestKit;

/// <summary>
/// A node's disk, to which its journals and snapshot stores write. A write is acknowledged once it is flushed. A process that dies loses
/// the writes that it had not passed to the operating system. A machine that loses power loses all unflushed writes.
/// </summary>
public sealed class SimulatedDisk
{
    private readonly EventLoop _loop;
    private readonly SeededRandom _random;
    private readonly Queue<WriteFault> _writeFaults = new();
    private readonly List<Action> _stalledReads = [];
    private int _readFaults;

    internal SimulatedDisk(SimulatedNode node, EventLoop loop)
    {
        (Node, _loop) = (node, loop);
        _random = new SeededRandom(loop.Seed, $"disk {node.Name}");
        Journal = new DiskFile(this, loop, "journal", new SeededRandom(loop.Seed, $"disk {node.Name} journal"));
        Snapshots = new DiskFile(this, loop, "snapshots", new SeededRandom(loop.Seed, $"disk {node.Name} snapshots"));
        Tables = new MemoryTableStorage { BeforeChange = BeforeTableChange };
    }

    /// <summary>The duration of a flush. Writes that arrive in the meantime join the next flush.</summary>
    public Latency WriteLatency { get; set; } = Latency.LongTail(TimeSpan.FromMicroseconds(150), TimeSpan.FromMicroseconds(100));

    /// <summary>The duration of a read.</summary>
    public Latency ReadLatency { get; set; } = Latency.LongTail(TimeSpan.FromMicroseconds(20), TimeSpan.FromMicroseconds(30));

    /// <summary>The delay after which a write with an unknown outcome takes effect, if it does so late.</summary>
    public Latency LandingDelay { get; set; } = Latency.Between(TimeSpan.Zero, TimeSpan.FromSeconds(5));

    /// <summary>If true, the disk acknowledges writes before flushing them, so a crash can lose acknowledged data.</summary>
    public bool AcknowledgesUnflushed { get; set; }

    /// <summary>The delay between acknowledgement and flush if <see cref="AcknowledgesUnflushed"/> is set.</summary>
    public Latency FlushLag { get; set; } = Latency.Between(TimeSpan.Zero, TimeSpan.FromSeconds(1));

    /// <summary>
    /// If true, a write that was torn by a crash is visible to reads. Otherwise the store discards it, like a store with checksums in its
    /// own log.
    /// </summary>
    public bool ShowsTornWrites { get; set; }

    /// <summary>True while the disk responds to neither writes nor reads.</summary>
    public bool IsStalled { get; private set; }

    /// <summary>True while every write that needs space fails.</summary>
    public bool IsFull { get; private set; }

    /// <summary>True if a write is in progress.</summary>
    public bool IsWriting => Journal.Pending + Snapshots.Pending > 0;

    /// <summary>True if a fault has corrupted or removed records since the disk was last wiped.</summary>
    public bool IsDamaged { get; private set; }

    internal SimulatedNode Node { get; }

    internal DiskFile Journal { get; }

    internal DiskFile Snapshots { get; }

    /// <summary>The table files. Each of their transactions is one event of the loop, and is durable at once.</summary>
    internal MemoryTableStorage Tables { get; }

    /// <summary>The files with the node's member names. They are durable at once.</summary>
    internal Dictionary<string, string> MemberNames { get; } = new(StringComparer.Ordinal);

    /// <summary>The space that the node measures; null if it is unknown. It does not affect writes.</summary>
    internal DiskSpace? Space { get; set; }

    /// <summary>The server of a shared database that this node reaches; null if it uses none.</summary>
    internal DatabaseServer? Server { get; set; }

    internal int PowerCycles { get; private set; }

    /// <summary>
    /// Makes the next write of a journal or snapshot store end with the given fault. Calls accumulate: a second call affects the write
    /// after that.
    /// </summary>
    public void FailNextWrite(WriteFault fault = WriteFault.Fails)
    {
        _writeFaults.Enqueue(fault);
        Record($"fail next write: {fault}");
    }

    /// <summary>Makes the store reject the next write, with a response that says that nothing was written.</summary>
    public void RejectNextWrite() => FailNextWrite(WriteFault.Rejected);

    /// <summary>Makes the next read fail.</summary>
    public void FailNextRead()
    {
        _readFaults++;
        Record("fail next read");
    }

    /// <summary>Withholds all responses until <see cref="Resume"/>.</summary>
    public void Stall()
    {
        IsStalled = true;
        Record("stall");
    }

    /// <summary>Resumes the stalled operations.</summary>
    public void Resume()
    {
        IsStalled = false;
        Record("resume");
        Journal.StartFlush();
        Snapshots.StartFlush();
        foreach (var read in _stalledReads)
            read();
        _stalledReads.Clear();
    }

    /// <summary>Makes the disk full until <see cref="Free"/>. Deletions still work.</summary>
    public void Fill()
    {
        IsFull = true;
        Record("fill");
    }

    /// <summary>Makes space available again.</summary>
    public void Free()
    {
        IsFull = false;
        Record("free");
    }

    /// <summary>Corrupts one byte of a stored event and leaves the other events intact.</summary>
    /// <exception cref="ArgumentException">There is no such event.</exception>
    public void Damage(string persistenceId, long sequenceNr)
    {
        var stored = Journal.Rows.Find(persistenceId, sequenceNr)
            ?? throw new ArgumentException($"{persistenceId} has no event {sequenceNr} on this disk.");
        var row = (byte[])stored.Clone();
        row[^(1 + _random.Next(row.Length - StoredRow.HeaderLength(row)))] ^= 0x10;
        Journal.Rows.Set(persistenceId, sequenceNr, row);
        MarkCorrupt("record damaged");
        Record($"damage {persistenceId}@{sequenceNr}");
    }

    /// <summary>Removes one stored event.</summary>
    /// <exception cref="ArgumentException">There is no such event.</exception>
    public void Lose(string persistenceId, long sequenceNr)
    {
        if (Journal.Rows.Set(persistenceId, sequenceNr, null) is null)
            throw new ArgumentException($"{persistenceId} has no event {sequenceNr} on this disk.");
        MarkCorrupt("record lost");
        Record($"lose {persistenceId}@{sequenceNr}");
    }

    /// <summary>The persistence ids that have events on the disk now, in order.</summary>
    public IReadOnlyList<string> PersistenceIds => [.. Journal.Rows.Keys.Where(id => EventsOf(id).Count > 0).Order(StringComparer.Ordinal)];

    /// <summary>Returns the sequence numbers of the events that are currently on the disk.</summary>
    public IReadOnlyList<long> EventsOf(string persistenceId) =>
        [.. Journal.Rows.Of(persistenceId).Where(row => !StoredRow.Read(row.Value).IsDeleted).Select(row => row.Key)];

    /// <summary>Writes rows atomically.</summary>
    internal void Write(DiskFile file, Incarnation process, IReadOnlyList<RowChange> rows, Action<Exception?> done) =>
        file.Submit(DiskWrite.Of(process, rows, NextFault(), done));

    /// <summary>Removes rows atomically. The rows are selected when the disk executes the operation.</summary>
    internal void Remove(
        DiskFile file, Incarnation process, string what, Func<DiskRows, IReadOnlyList<RowChange>> rows, Action<Exception?> done) =>
        file.Submit(new DiskWrite(process, what, StableHash.Of(what), rows, done) { Fault = NextFault() });

    /// <summary>Runs a transaction across both files, in the queue of one of them.</summary>
    internal void Transact(DiskFile file, Incarnation process, string what, bool needsSpace, Action transaction, Action<Exception?> done)
    {
        file.Submit(new DiskWrite(process, what, StableHash.Of(what), Run, done) { Fault = NextFault(), NeedsSpace = needsSpace });

        IReadOnlyList<RowChange> Run(DiskRows _)
        {
            transaction();
            return [];
        }
    }

    /// <summary>Calls <paramref name="done"/> when the disk has responded. The rows can then be read, unless there is an error.</summary>
    internal void Read(Incarnation process, string what, Action<Exception?> done)
    {
        Exception? error = _readFaults > 0 ? new IOException("the read failed") : null;
        if (error is not null)
        {
            _readFaults--;
            _loop.CountFault("read failed");
        }

        _loop.At(_loop.Now + ReadLatency.Sample(_random), new Callback(TraceKind.Disk, process, what, 0, () =>
        {
            if (!IsStalled)
            {
                done(error);
                return;
            }

            _loop.CountFault("read stalled");
            _stalledReads.Add(() => Read(process, what, done));
        }));
    }

    internal void OnProcessDied()
    {
        Journal.OnProcessDied();
        Snapshots.OnProcessDied();
        _stalledReads.Clear();
    }

    internal void OnPowerLost()
    {
        PowerCycles++;
        Journal.OnPowerLost(ShowsTornWrites);
        Snapshots.OnPowerLost(ShowsTornWrites);
        _stalledReads.Clear();
    }

    internal void Wipe()
    {
        PowerCycles++;
        Journal.Wipe();
        Snapshots.Wipe();
        Tables.Clear();
        MemberNames.Clear();
        IsDamaged = false;
        _loop.CountFault("disk wiped");
        Record("wipe");
    }

    /// <summary>Drops the read and write faults that have not taken effect.</summary>
    internal void CancelFaults()
    {
        _writeFaults.Clear();
        _readFaults = 0;
    }

    internal void MarkCorrupt(string how)
    {
        IsDamaged = true;
        _loop.CountFault(how);
    }

    private void BeforeTableChange()
    {
        Record("change tables");
        if (!IsFull)
            return;
        _loop.CountFault("disk full");
        throw new IOException("no space left on the disk");
    }

    private WriteFault? NextFault() => _writeFaults.TryDequeue(out var fault) ? fault : null;

    private void Record(string what) => _loop.Record(TraceKind.Disk, Node, StableHash.Of(what), what);
}
