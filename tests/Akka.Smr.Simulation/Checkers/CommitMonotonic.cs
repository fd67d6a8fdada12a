namespace Akka.Smr.Simulation.Checkers;

/// <summary>
/// Checks that a process applies every index exactly once and in order, and that a leader's commit index never decreases.
/// </summary>
internal sealed class CommitMonotonic
{
    private readonly long[] _applied = new long[64];
    private readonly (long Term, long Commit)[] _claimed = new (long, long)[64];

    /// <summary>A process starts, or its state machine is replaced, with everything up to an index applied.</summary>
    public void OnStart(int disk, long index)
    {
        _applied[disk] = index;
        _claimed[disk] = default;
    }

    /// <summary>A snapshot replaces the machine's state.</summary>
    public void OnInstall(int disk, long index)
    {
        if (index < _applied[disk])
            throw new RuleViolationException(
                nameof(CommitMonotonic), $"disk {disk} installs a snapshot as of {index} after it applied {_applied[disk]}");
        _applied[disk] = index;
    }

    /// <summary>A process applies an index.</summary>
    public void OnApply(int disk, long index)
    {
        if (index != _applied[disk] + 1)
            throw new RuleViolationException(nameof(CommitMonotonic), $"disk {disk} applies {index} after {_applied[disk]}");
        _applied[disk] = index;
    }

    /// <summary>A leader sends its commit index in an append. That value is the same for every follower.</summary>
    public void OnCommitSent(int disk, long term, long commit)
    {
        ref var claimed = ref _claimed[disk];
        if (claimed.Term == term && commit < claimed.Commit)
            throw new RuleViolationException(
                nameof(CommitMonotonic), $"disk {disk} leads term {term} and its commit index goes back from {claimed.Commit} to {commit}");
        claimed = (term, commit);
    }
}
