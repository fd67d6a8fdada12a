using Akka.Smr.Raft.Sessions;

namespace Akka.Smr.Raft.Membership;

/// <summary>
/// Bootstraps a group. The founder, which is the expected member with the lowest id, collects the member and storage ids of all expected
/// members and builds the initial configuration. Every member starts from that configuration. It is part of each replica's first record, so
/// no member votes for itself before it is durable. If two halves of one deployment each bootstrap a group, the groups have different ids
/// and ignore each other's messages.
/// </summary>
internal sealed class Founding
{
    private readonly SortedDictionary<MemberId, Member?> _expected = [];
    private readonly LeaseTerms? _lease;
    private readonly SessionOptions? _sessions;

    /// <summary>Starts collecting members.</summary>
    /// <param name="expected">The initial members of the group.</param>
    /// <param name="lease">The parameters of lease reads, or null to disable them.</param>
    /// <param name="sessions">The limits of client sessions, or null if a member cannot read them.</param>
    public Founding(IEnumerable<MemberId> expected, LeaseTerms? lease = null, SessionOptions? sessions = null)
    {
        sessions?.Validate();
        _sessions = sessions;
        if (lease is { AreValid: false })
            throw new ArgumentException(
                $"The lease parameters {lease} are invalid: the duration must be positive and at most {LeaseTerms.MaxDuration}, and the "
                + $"drift must be non-negative and less than the duration.", nameof(lease));
        _lease = lease;
        ArgumentNullException.ThrowIfNull(expected);
        foreach (var member in expected)
            _expected[member] = null;
        if (_expected.Count is 0 or > Configuration.MaxVoters)
            throw new ArgumentException(
                $"A group must be bootstrapped with 1 to {Configuration.MaxVoters} members, but got {_expected.Count}.", nameof(expected));
    }

    /// <summary>The member that builds the initial configuration. Only its configuration is used.</summary>
    public MemberId Founder => _expected.First().Key;

    /// <summary>The initial configuration, or null until all members are known. It never changes once it is set.</summary>
    public Configuration? Configuration { get; private set; }

    /// <summary>
    /// Registers a member's announcement of its identity. Until all members are known, each member's latest announcement counts, because
    /// its storage may be wiped in the meantime. Returns true if the member is expected and its kind and priority are acceptable; witnesses
    /// must stay fewer than a quorum. Once the configuration is built, returns true only if it contains the member with this storage id.
    /// </summary>
    public bool Introduce(Member member)
    {
        ArgumentNullException.ThrowIfNull(member);
        if (Configuration is not null)
            return Configuration.Find(member.Identity) is not null;
        if (!_expected.ContainsKey(member.Id) || member.Priority > Member.MaxPriority
            || (member.IsWitness && !HasRoomForWitness(member.Id)))
            return false;

        _expected[member.Id] = member with { Role = MemberRole.Voter };
        foreach (var known in _expected.Values)
        {
            if (known is null)
                return true;
        }

        Configuration = Configuration.Create(_expected.Values!, _lease, sessions: _sessions);
        return true;
    }

    private bool HasRoomForWitness(MemberId member)
    {
        var witnesses = 1;
        foreach (var (id, known) in _expected)
            witnesses += id != member && known is { IsWitness: true } ? 1 : 0;
        return witnesses < (_expected.Count / 2) + 1;
    }
}
