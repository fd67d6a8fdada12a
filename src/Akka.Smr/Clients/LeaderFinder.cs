namespace Akka.Smr.Clients;

/// <summary>
/// Chooses the replica to try next when looking for the leader. The candidates are node addresses: first this node's replica, then the
/// addresses that the group last reported, then the static list, which may be outdated. A replica that is not the leader may name the
/// leader. If it does not, the next candidate is tried.
/// </summary>
internal sealed class LeaderFinder
{
    private readonly IReadOnlyList<string> _own;
    private IReadOnlyList<string> _listed;
    private IReadOnlyList<string> _candidates;
    private string? _suspect;
    private string? _lastConfirmed;
    private int _hops;

    // The number of candidates tried since the suspected node timed out.
    private int _triedSinceSuspect;

    /// <param name="listed">The static list.</param>
    /// <param name="own">This node's address, if it has a replica.</param>
    public LeaderFinder(IEnumerable<string> listed, string? own = null)
    {
        _own = own is null ? [] : [own];
        _listed = [.. listed];
        _candidates = [.. _own.Concat(_listed).Distinct(StringComparer.Ordinal)];
        Target = _candidates.Count > 0 ? _candidates[0] : null;
    }

    /// <summary>All known addresses, in the order in which they are tried.</summary>
    public IReadOnlyList<string> Candidates => _candidates;

    /// <summary>The addresses that do not become candidates. A replica may still name one as the leader.</summary>
    public IReadOnlyList<string> Excluded { get; private set; } = [];

    /// <summary>The address to send to; null if none is known.</summary>
    public string? Target { get; private set; }

    /// <summary>True if the target has acted as the leader since it was chosen.</summary>
    public bool IsConfirmed { get; private set; }

    /// <summary>Applies the member addresses and the leader that the group reported.</summary>
    public void UpdateMembers(IEnumerable<string> addresses, string? leader)
    {
        _candidates = [.. _own.Concat(addresses.Except(Excluded)).Concat(_listed).Distinct(StringComparer.Ordinal)];
        if (!IsConfirmed)
            Target = leader ?? Target ?? (_candidates.Count > 0 ? _candidates[0] : null);
    }

    /// <summary>
    /// Replaces the static list with the nodes that are up in the cluster. A few other candidates stay at the end, because leaving nodes
    /// still serve. A leader among those must be confirmed again.
    /// </summary>
    public void Follow(IReadOnlyList<string> nodes)
    {
        var up = _candidates.Intersect(nodes).Concat(nodes);
        var others = _candidates.Except(nodes).Take(Raft.Membership.Configuration.MaxVoters);
        _listed = nodes;
        IsConfirmed &= nodes.Contains(Target);
        UpdateMembers(up.Concat(others), leader: null);
    }

    /// <summary>Replaces <see cref="Excluded"/>. An excluded address of the static list is dropped permanently.</summary>
    public void Exclude(IReadOnlyList<string> addresses)
    {
        (Excluded, _listed) = (addresses, [.. _listed.Except(addresses)]);
        if (!IsConfirmed && addresses.Contains(Target))
            Target = null;
        UpdateMembers(_candidates, leader: null);
    }

    /// <summary>Records that a replica has acted as the leader. Returns true if it is not the last confirmed leader.</summary>
    public bool Confirm(string address)
    {
        if (IsConfirmed)
            return false;
        var isNewLeader = _lastConfirmed != address;
        _lastConfirmed = address;
        Target = address;
        IsConfirmed = true;
        _suspect = null;
        _hops = 0;
        return isNewLeader;
    }

    /// <summary>Applies an unconfirmed hint about the leader.</summary>
    public void OnLeaderHint(string leader)
    {
        if (!IsConfirmed && leader != _suspect)
            Target = leader;
    }

    /// <summary>Switches to a newly elected leader, overriding any earlier information.</summary>
    public void OnLeaderElected(string leader)
    {
        IsConfirmed &= leader == Target;
        Target = leader;
        _hops = 0;
        if (_suspect == leader)
            _suspect = null;
    }

    /// <summary>
    /// Records that a replica is not the leader. Returns true if the next target may be tried immediately, which requires a leader hint and
    /// no redirect loop so far.
    /// </summary>
    public bool OnNotLeader(string address, string? hint)
    {
        if (address != Target)
            return true;
        IsConfirmed = false;
        if (hint is null || hint == address || hint == _suspect)
        {
            MoveOn();
            return false;
        }

        Target = hint;
        return ++_hops <= _candidates.Count;
    }

    /// <summary>Records that a replica timed out. Moves to the next candidate, and ignores hints that still name that replica.</summary>
    public void OnTimeout(string address)
    {
        if (address != Target)
            return;
        IsConfirmed = false;
        MoveOn();
        (_suspect, _triedSinceSuspect) = (Target == address ? null : address, 1);
    }

    private void MoveOn()
    {
        // A hinted address that is not a candidate is followed by the first candidate. A suspect is cleared when its turn comes again.
        Target = _candidates.Count == 0 ? Target : _candidates[(PositionOf(Target) + 1) % _candidates.Count];

        // A suspect that is not a candidate never gets a turn, so it is cleared once all candidates have been tried.
        if (Target == _suspect || ++_triedSinceSuspect > _candidates.Count)
            _suspect = null;
    }

    private int PositionOf(string? address)
    {
        for (var i = 0; i < _candidates.Count; i++)
        {
            if (_candidates[i] == address)
                return i;
        }

        return -1;
    }
}
