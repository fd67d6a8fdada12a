namespace Akka.Smr.Raft;

// Copies and encodes a replica, so that the model checker can branch from a state and recognize states that it has visited.
public sealed partial class RaftReplica
{
    private RaftReplica(RaftReplica other)
    {
        _state = other._state.Clone();
        _role = other._role?.Clone(_state);
        _invariants = other._invariants.Clone(_role!);
        (_isNew, _storedConflict) = (other._isNew, other._storedConflict);
        _isHalted = other._isHalted;
        _armed = other._armed;
        _reportedRole = other._reportedRole;
    }

    /// <summary>Returns an independent replica with the same state.</summary>
    internal RaftReplica Clone() => new(this);

    /// <summary>Writes all state that can affect future protocol behaviour.</summary>
    internal void Encode(IStateWriter writer)
    {
        writer.Write((long)Role);
        StateEncoding.Encode(_state, writer, _role?.IsSticky ?? false);
        if (!_isHalted)
            _role?.Encode(writer);
    }
}
