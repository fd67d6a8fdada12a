using System.Runtime.InteropServices;
using Akka.Actor;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.StateMachines.Snapshots;

namespace Akka.Smr.StateMachines.Hosting;

/// <summary>
/// Holds the data needed to undo a command that threw: a base state, and the commands that have succeeded since. The base is an in-memory
/// checkpoint, or a stored snapshot if the state is too large. The commands are the log's own entries, so retaining them costs little while
/// the log also holds them, which it does until a snapshot covers them.
/// </summary>
internal sealed class RollbackLog(GroupSettings settings)
{
    private readonly List<PackedCommands> _packed = [];

    // The commands after the packed ones.
    private readonly List<(Entry Entry, DoneCommand Command)> _recent = [];
    private long _bytes;
    private bool _isLarge;

    /// <summary>The base, if it is in memory. Otherwise the base is <see cref="Stored"/>.</summary>
    public Checkpoint? Checkpoint { get; private set; }

    /// <summary>The base, if it is in the store.</summary>
    public (SnapshotMeta Snapshot, IActorRef Store)? Stored { get; private set; }

    /// <summary>The commands that succeeded since the base, in order.</summary>
    public IEnumerable<(Entry Entry, DoneCommand Command)> Since => _packed.SelectMany(static packed => packed.Unpack()).Concat(_recent);

    /// <summary>True if a command has succeeded since the base.</summary>
    public bool HasCommands => _bytes > 0;

    /// <summary>True if enough commands have run since the base to justify a new checkpoint, and the checkpoint is likely to fit.</summary>
    public bool IsCheckpointDue => _bytes > settings.RollbackLogBytes && !_isLarge;

    /// <summary>True if the state was found too large for an in-memory checkpoint. The next snapshot re-evaluates this.</summary>
    public bool IsLarge => _isLarge;

    /// <summary>Records a successful command.</summary>
    public void Add(Entry entry, in DoneCommand command)
    {
        _recent.Add((entry, command));
        _bytes += entry.Size;
    }

    /// <summary>Releases the objects of the entries that the log has packed into this block.</summary>
    public void Pack(PackedEntries block)
    {
        var count = CountRecentUpTo(block.Last);
        if (count == 0)
            return;
        _packed.Add(new PackedCommands(block, CollectionsMarshal.AsSpan(_recent)[..count]));
        _recent.RemoveRange(0, count);
    }

    /// <summary>Moves the base to an in-memory checkpoint.</summary>
    public void Advance(Checkpoint checkpoint)
    {
        if (checkpoint.At < Base)
            return;
        Checkpoint = checkpoint;
        Stored = null;
        _isLarge = false;
        RemoveUpTo(checkpoint.At);
    }

    /// <summary>Moves the base to a stored snapshot.</summary>
    public void Advance(SnapshotMeta snapshot, IActorRef store)
    {
        if (snapshot.Id.Index <= Base)
            return;
        Checkpoint = null;
        Stored = (snapshot, store);
        RemoveUpTo(snapshot.Id.Index);
    }

    /// <summary>Records that the state is too large for a checkpoint.</summary>
    public void MarkLarge() => _isLarge = true;

    /// <summary>Discards the base and all commands, because a snapshot is being installed.</summary>
    public void Reset()
    {
        Checkpoint = null;
        Stored = null;
        _isLarge = false;
        RemoveUpTo(new LogIndex(long.MaxValue));
    }

    private LogIndex Base => Checkpoint?.At ?? Stored?.Snapshot.Id.Index ?? new LogIndex(-1);

    private void RemoveUpTo(LogIndex index)
    {
        _recent.RemoveRange(0, CountRecentUpTo(index));
        _packed.RemoveAll(commands => commands.Last <= index);
        if (_packed.Count > 0)
            _packed[0] = _packed[0].After(index);
        _bytes = _packed.Sum(static commands => commands.Bytes) + _recent.Sum(static done => (long)done.Entry.Size);
    }

    private int CountRecentUpTo(LogIndex index)
    {
        var count = 0;
        while (count < _recent.Count && _recent[count].Entry.Index <= index)
            count++;
        return count;
    }
}
