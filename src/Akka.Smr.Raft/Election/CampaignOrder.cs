using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Raft.Election;

/// <summary>
/// A member's position in the order in which members start an election (§3.4). With random timeouts alone, two members can time out
/// together repeatedly. All eligible members of a configuration are therefore ordered by a hash of group and term. Every member computes
/// the same order, and the order changes with each term, so members that campaigned together in one term do not do so in the next. Higher
/// priority comes first.
/// </summary>
/// <param name="Position">The number of members that come earlier.</param>
/// <param name="Count">The number of eligible members; at least one.</param>
/// <param name="PrioritySteps">The difference between the highest priority and this member's priority.</param>
internal readonly record struct CampaignOrder(int Position, int Count, int PrioritySteps)
{
    public static CampaignOrder Draw(GroupId group, Configuration? configuration, Identity self, Term term)
    {
        var own = configuration?.Find(self);
        if (configuration is null || own is null)
            return new CampaignOrder(0, 1, 0);

        var seed = SeedOf(group, term);
        var key = EntryHash.OfBytes(seed ^ (ulong)self.Member.Value, default);
        var (position, count, highest) = (0, 1, own.Priority);
        foreach (var member in configuration.Members)
        {
            if (member.Identity == self || !member.IsVoter || member.IsWitness)
                continue;
            count++;
            highest = Math.Max(highest, member.Priority);
            if (member.Priority > own.Priority || (member.Priority == own.Priority && EntryHash.OfBytes(seed ^ (ulong)member.Id.Value, default) < key))
                position++;
        }

        return new CampaignOrder(position, count, highest - own.Priority);
    }

    private static ulong SeedOf(GroupId group, Term term)
    {
        Span<byte> bytes = stackalloc byte[16];
        group.Id.TryWriteBytes(bytes);
        return EntryHash.OfBytes((ulong)group.Epoch ^ ((ulong)term.Value << 16), bytes);
    }
}
