using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.Simulation.World;

namespace Akka.Smr.Simulation.Checkers;

/// <summary>
/// Checks that a snapshot equals, byte for byte, a replay of the committed entries up to its index: state, sessions and time. The checker
/// keeps a reference state machine. For a snapshot of an earlier index, it replays from the nearest verified snapshot.
/// </summary>
internal sealed class SnapshotReplay(SimulationParameters scene, Committed committed)
{
    private readonly List<(long Index, byte[] Bytes, SessionOptions Limits)> _verified = [];
    private KeyValueMachine _machine = new(scene);

    /// <summary>A snapshot was taken, or is about to be installed.</summary>
    public void Saved(int disk, EntryId at, ReadOnlySpan<byte> bytes)
    {
        var index = at.Index.Value;
        if (committed.TermAt(index) != at.Term.Value)
            throw new RuleViolationException(
                nameof(SnapshotReplay), $"disk {disk} has a snapshot of {at}, and the committed term there is {committed.TermAt(index)}");
        if (!bytes.SequenceEqual(ReplayTo(index)))
            throw new RuleViolationException(
                nameof(SnapshotReplay), $"the snapshot of disk {disk} as of {index} differs from a replay of the committed log");
    }

    private byte[] ReplayTo(long index)
    {
        var place = _verified.Count;
        while (place > 0 && _verified[place - 1].Index > index)
            place--;
        if (place > 0 && _verified[place - 1].Index == index)
            return _verified[place - 1].Bytes;

        if (_machine.Applied > index)
        {
            _machine = new KeyValueMachine(scene);
            if (place > 0)
                _machine.Restore(_verified[place - 1].Bytes, _verified[place - 1].Limits);
        }

        while (_machine.Applied < index)
            _machine.Apply(committed[_machine.Applied + 1]);
        var bytes = _machine.Save();
        _verified.Insert(place, (index, bytes, _machine.Limits));
        return bytes;
    }
}
