using Akka.Smr.Raft.Sessions;

namespace Akka.Smr.Raft.Membership;

/// <summary>
/// The members of a group (§4.1). In a joint configuration (§4.3), a voter is outgoing, incoming or both. Immutable. Members are sorted by
/// id, with one entry per identity.
/// </summary>
internal sealed class Configuration
{
    /// <summary>The maximum number of voters in each half.</summary>
    public const int MaxVoters = 7;

    /// <summary>The maximum number of members of all roles together. A set of members fits into a 64-bit mask with room to spare.</summary>
    public const int MaxMembers = 32;

    private readonly Member[] _members;

    private Configuration(Member[] members, LeaseTerms? lease, MembershipIntent? intent, SessionOptions? sessions)
    {
        _members = members;
        Lease = lease;
        Sessions = sessions;
        Intent = intent;
        foreach (var member in members)
            IsJoint |= member.IsOutgoingVoter;
    }

    /// <summary>All members, sorted by identity.</summary>
    public ReadOnlySpan<Member> Members => _members;

    /// <summary>True if this is a joint configuration, which needs a quorum in each of its two halves.</summary>
    public bool IsJoint { get; }

    /// <summary>The parameters of lease reads, or null if lease reads are disabled.</summary>
    public LeaseTerms? Lease { get; }

    /// <summary>
    /// The limits of client sessions, which affect which commands are applied. Null if the group has not agreed on limits; each member then
    /// uses its own.
    /// </summary>
    public SessionOptions? Sessions { get; }

    /// <summary>The commit quorum, or zero for a majority. In a joint configuration it is that of the old half.</summary>
    public int CommitQuorum { get; private init; }

    /// <summary>The commit quorum of the new half of a joint configuration; otherwise <see cref="CommitQuorum"/>.</summary>
    public int IncomingCommitQuorum => IsJoint && Intent is { } intent ? intent.CommitQuorum : CommitQuorum;

    /// <summary>True if the configuration or its intent has chosen a commit quorum.</summary>
    public bool HasCommitQuorum => CommitQuorum != 0 || Intent is { CommitQuorum: not 0 };

    /// <summary>The target membership of the change in progress, or null if there is none.</summary>
    public MembershipIntent? Intent { get; }

    /// <summary>
    /// The membership that was requested last: the target of the change in progress, or else the current membership. Base a new change on
    /// this value, so that it does not undo a change that another caller started.
    /// </summary>
    public MembershipIntent Intended => Intent ?? new MembershipIntent(_members, Lease) { CommitQuorum = CommitQuorum };

    /// <summary>
    /// Creates a configuration. Throws <see cref="ArgumentException"/> if a member is listed twice or there are too many members.
    /// </summary>
    public static Configuration Create(
        IEnumerable<Member> members, LeaseTerms? lease = null, MembershipIntent? intent = null, SessionOptions? sessions = null)
    {
        ArgumentNullException.ThrowIfNull(members);
        var sorted = new List<Member>(members);
        sorted.Sort(static (left, right) => Compare(left.Identity, right.Identity));
        if (sorted.Count > MaxMembers)
            throw new ArgumentException($"A configuration can have at most {MaxMembers} members, but has {sorted.Count}.", nameof(members));
        for (var i = 1; i < sorted.Count; i++)
        {
            if (sorted[i].Identity == sorted[i - 1].Identity)
                throw new ArgumentException($"Member {sorted[i].Identity} is listed twice in the configuration.", nameof(members));
        }

        return new Configuration([.. sorted], lease, intent, sessions);
    }

    /// <summary>Returns a copy with another <see cref="CommitQuorum"/>.</summary>
    public Configuration WithCommitQuorum(int size) => new(_members, Lease, Intent, Sessions) { CommitQuorum = size };

    /// <summary>Returns true if the members that meet a condition can elect a leader.</summary>
    public bool CanElect(Func<Member, bool> counts) => new Quorum(this).Elects(MaskOf(counts));

    /// <summary>Returns true if the members that meet a condition can commit an entry.</summary>
    public bool CanCommit(Func<Member, bool> counts) => new Quorum(this).Commits(MaskOf(counts));

    /// <summary>
    /// Like <see cref="CanCommit"/>, but one half of a joint configuration is enough. The members may have completed or discarded the
    /// change without the replica that has this configuration.
    /// </summary>
    public bool MayHaveCommitted(Func<Member, bool> counts) => new Quorum(this).CommitsInEitherHalf(MaskOf(counts));

    /// <summary>The slot of an identity in <see cref="Members"/>, or -1.</summary>
    public int SlotOf(Identity identity)
    {
        for (var slot = 0; slot < _members.Length; slot++)
        {
            if (_members[slot].Identity == identity)
                return slot;
        }

        return -1;
    }

    /// <summary>Returns the member with this identity, or null.</summary>
    public Member? Find(Identity identity)
    {
        var slot = SlotOf(identity);
        return slot < 0 ? null : _members[slot];
    }

    /// <inheritdoc />
    public override string ToString()
    {
        var parts = new List<string>(_members.Length + 1);
        foreach (var member in _members)
        {
            var role = (member.IsIncomingVoter, member.IsOutgoingVoter) switch
            {
                (true, true) => "both",
                (true, false) => IsJoint ? "new" : "voter",
                (false, true) => "old",
                (false, false) => "learner",
            };
            parts.Add(member.IsWitness ? $"{member.Id}:{role}:witness" : $"{member.Id}:{role}");
        }

        if (HasCommitQuorum)
            parts.Add($"quorum:{CommitQuorum}/{IncomingCommitQuorum}");
        if (Intent is not null)
            parts.Add("changing");
        return string.Join(' ', parts);
    }

    private ulong MaskOf(Func<Member, bool> counts)
    {
        var mask = 0UL;
        for (var slot = 0; slot < _members.Length; slot++)
            mask |= counts(_members[slot]) ? 1UL << slot : 0;
        return mask;
    }

    private static int Compare(Identity left, Identity right)
    {
        var byMember = left.Member.CompareTo(right.Member);
        return byMember != 0 ? byMember : left.Storage.CompareTo(right.Storage);
    }
}
