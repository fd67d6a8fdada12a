namespace Akka.Smr.Raft.Membership;

/// <summary>
/// The quorums of a configuration. Votes and pre-votes need an election quorum. Commitment, CheckQuorum, read rounds and leases need a
/// commit quorum, without which no other leader can be elected. A joint configuration needs a quorum in each half (§4.3).
/// </summary>
internal sealed class Quorum
{
    private readonly Half _incoming;
    private readonly Half? _outgoing;

    public Quorum(Configuration configuration)
    {
        _incoming = new Half(SlotsOf(configuration, outgoing: false), configuration.IncomingCommitQuorum);
        _outgoing = configuration.IsJoint ? new Half(SlotsOf(configuration, outgoing: true), configuration.CommitQuorum) : null;
        Configuration = configuration;
    }

    public Configuration Configuration { get; }

    /// <summary>True if these members, given as a bit mask of slots, can elect a leader.</summary>
    public bool Elects(ulong members) => _incoming.Elects(members) && (_outgoing is null || _outgoing.Elects(members));

    /// <summary>True if these members, given as a bit mask of slots, can commit an entry.</summary>
    public bool Commits(ulong members) => _incoming.Commits(members) && (_outgoing is null || _outgoing.Commits(members));

    /// <summary>True if these members, given as a bit mask of slots, are a commit quorum of at least one half.</summary>
    public bool CommitsInEitherHalf(ulong members) => _incoming.Commits(members) || _outgoing?.Commits(members) == true;

    /// <summary>The greatest value that a commit quorum has reached, given the value of each slot.</summary>
    public long Reached(ReadOnlySpan<long> bySlot)
    {
        var incoming = _incoming.Reached(bySlot);
        return _outgoing is null ? incoming : Math.Min(incoming, _outgoing.Reached(bySlot));
    }

    private static int[] SlotsOf(Configuration configuration, bool outgoing)
    {
        var slots = new List<int>(Configuration.MaxVoters);
        for (var slot = 0; slot < configuration.Members.Length; slot++)
        {
            var member = configuration.Members[slot];
            if (outgoing ? member.IsOutgoingVoter : member.IsIncomingVoter)
                slots.Add(slot);
        }

        return [.. slots];
    }

    private sealed class Half(int[] slots, int commitQuorum)
    {
        private readonly int _toCommit = QuorumSizes.ToCommit(slots.Length, commitQuorum);
        private readonly int _toElect = QuorumSizes.ToElect(slots.Length, commitQuorum);

        public bool Elects(ulong members) => CountOf(members) >= _toElect;

        public bool Commits(ulong members) => CountOf(members) >= _toCommit;

        public long Reached(ReadOnlySpan<long> bySlot)
        {
            // A half without voters never has a quorum.
            if (slots.Length == 0)
                return long.MinValue;

            Span<long> sorted = stackalloc long[Configuration.MaxVoters];
            var count = 0;
            foreach (var slot in slots)
            {
                var value = bySlot[slot];
                var position = count++;
                while (position > 0 && sorted[position - 1] < value)
                {
                    sorted[position] = sorted[position - 1];
                    position--;
                }

                sorted[position] = value;
            }

            return sorted[_toCommit - 1];
        }

        private int CountOf(ulong members)
        {
            var count = 0;
            foreach (var slot in slots)
                count += (int)(members >> slot) & 1;
            return count;
        }
    }
}
