using Akka.Smr.Protocol.Discarding;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Explorers.Ancestry;

/// <summary>The arguments with which a replica decides about its log when it meets a later epoch.</summary>
internal sealed record Meeting(LocalLog Own, GroupId Successor, LogAncestry? Ancestry, Consent Consent)
{
    private const int IndexesPerEpoch = 100;

    /// <summary>True for a replica of the standby.</summary>
    public bool IsAtStandby { get; init; }

    /// <summary>Translates a state of the explorer into the product's types.</summary>
    public static Meeting Of(AncestrySlice slice, AncestryWorld world, int index, int epoch)
    {
        var (replica, site) = (world.Replicas[index], slice.SiteOf(index));
        var own = new LocalLog(GroupOf(world, replica.Epoch), replica.IsCorrupt ? null : IdAt(replica.Log, replica.Log.Length));
        if (!replica.IsCorrupt)
        {
            own = own with { Committed = IdAt(replica.Log, replica.Commit).Index, Terms = TermsOf(replica.Log) };
            own = own.UpTo(IdAt(replica.Log, slice.CommandsOf(replica.Log).Length));
        }

        var ancestry = new LogAncestry(LogLineage.Unknown, [.. world.LineTo(epoch).Select(one => ForkOf(slice, world, world.Epochs[one]))])
        {
            Events = world.Epochs[epoch].Events == Events.Missing ? EventCoverage.Missing : EventCoverage.Complete,
        };
        var consent = new Consent { Site = site, MayHaveServedSinceRejoin = replica.HasServed, AcceptsPresumption = true };
        if (world.Rejoin is { } rejoin && rejoin.Site == site)
            consent = consent with { Waiver = WaiverOf(world, rejoin), DiscardEpoch = EpochOf(rejoin.DiscardNumber) };
        return new Meeting(own, GroupOf(world, epoch), ancestry.For(own.Group), consent) { IsAtStandby = site != world.Primary };
    }

    public DiscardVerdict Decide() => DiscardRule.Decide(Own, Successor, Ancestry, Consent);

    private static Waiver WaiverOf(AncestryWorld world, Rejoin rejoin) => Waiver.For(
        GroupOf(world, rejoin.Epoch),
        Enumerable.Range(0, world.Forks + 1).Where(epoch => (rejoin.Reported & (1 << epoch)) != 0).Select(epoch => GroupOf(world, epoch)));

    private static GroupId GroupOf(AncestryWorld world, int epoch) => new(Guid.AllBitsSet, EpochOf(world.Epochs[epoch].Number));

    private static long EpochOf(int number) => number * 1000L;

    private static Fork ForkOf(AncestrySlice slice, AncestryWorld world, Epoch epoch)
    {
        var log = epoch.Start[..^1];
        var (last, first) = (IdAt(log, log.Length), IdAt(epoch.Start, epoch.Start.Length));
        var kept = new KeptLog(TermsOf(log), IdAt(log, epoch.KnownCommit).Index.Value)
        {
            PromotedSite = epoch.PromotedSite ?? "",
            HasLostEvents = epoch.Events == Events.Trimmed,
        };
        var gap = new RestoreIndexGap(last.Index.Value, first.Index.Value - 1) { AfterTerm = last.Term.Value };
        return new Fork(GroupOf(world, epoch.Parent), gap) { Kept = slice.RecordsTerms ? kept : null };
    }

    /// <summary>Returns the last of a number of entries. As in the product, a successor's indexes and terms begin after a gap.</summary>
    private static EntryId IdAt(string log, int count)
    {
        var (index, term, firstTerm) = (0L, 0L, 0L);
        foreach (var entry in log.AsSpan(0, count))
        {
            firstTerm += char.IsLetter(entry) ? RestoreIndexGap.TermGap : 0;
            index = char.IsLetter(entry) ? (entry - 'A') * IndexesPerEpoch : index + 1;
            term = firstTerm + (char.IsLetter(entry) ? 0 : entry - '0');
        }

        return new EntryId(new LogIndex(index), new Term(term));
    }

    /// <summary>Returns the terms since the last fork.</summary>
    private static LogLineage TermsOf(string log)
    {
        List<EntryFingerprint> starts = [];
        for (var at = Math.Max(0, log.AsSpan().LastIndexOfAnyInRange('A', 'Z')); at < log.Length; at++)
        {
            if (at == 0 || log[at] != log[at - 1])
                starts.Add(new EntryFingerprint(IdAt(log, at + 1), char.IsLetter(log[at]) ? 0UL : log[at]));
        }

        return LogLineage.TryCreate([.. starts])!;
    }
}
