namespace Akka.Smr.Explorers.Ancestry;

/// <summary>The steps of Raft, of faults and of the operator. None of them consults the rule under test.</summary>
internal sealed class AncestryActions(AncestrySlice slice)
{
    // Leaves room for a later epoch between any two.
    private const int NumberStep = 8;

    public AncestryWorld First
    {
        get
        {
            var (replica, epoch) = (new Replica(0, "", 0), new Epoch(0, (1 << slice.Voters) - 1, ""));
            return new AncestryWorld(new(replica, replica, replica, replica), new(epoch, default, default, default));
        }
    }

    /// <summary>Returns true if an epoch has a replica that can describe it.</summary>
    public bool Runs(AncestryWorld world, int epoch) =>
        slice.Replicas.Any(index => IsVoter(world, index, epoch) && IsRunning(world, index, epoch));

    public bool IsHalted(AncestryWorld world, int index) => world.IsOtherSiteHalted && slice.SiteOf(index) != world.Primary;

    public IEnumerable<AncestryWorld> From(AncestryWorld world)
    {
        // The entries of the last successor can no longer be lost.
        var writing = slice.OldEpochsWrite ? Enumerable.Range(0, world.Forks + 1) : world.Forks < slice.Forks ? [world.Forks] : [];

        // Only the primary's members elect a leader. An old primary that never hears of a promotion is beyond any rule about logs.
        var steps = writing.Where(epoch => slice.SiteOf(int.TrailingZeroCount(world.Epochs[epoch].Voters)) == world.Primary)
            .SelectMany(epoch => Write(world, epoch).Concat(Replicate(world, epoch)));
        if (world.Faults < slice.Faults)
            steps = steps.Concat(slice.Replicas.SelectMany(index => Fail(world with { Faults = world.Faults + 1 }, index)));
        if (world.Forks < slice.Forks)
            steps = steps.Concat(slice.Recovers ? Recover(world) : []).Concat(slice.Promotes ? Promote(world) : []);
        return steps;
    }

    /// <summary>Lets the standby rejoin, with any of its nodes down. Another group may have a far higher epoch than this one.</summary>
    public IEnumerable<AncestryWorld> Rejoin(AncestryWorld world)
    {
        var (epoch, standby) = (world.Forks, slice.Replicas.Where(index => slice.SiteOf(index) != world.Primary).ToList());
        if (!slice.Rejoins || !Runs(world, epoch) || world.Rejoin?.Epoch == epoch)
            yield break;
        foreach (var answering in SubsetsOf(standby))
        {
            var reporting = answering.FindAll(index => !world.Replicas[index].IsCorrupt);
            if (reporting.Exists(index => world.Epochs[world.Replicas[index].Epoch].Number > world.Epochs[epoch].Number))
                continue;
            var next = world with { IsOtherSiteHalted = false };
            foreach (var index in standby.Where(index => world.Replicas[index].Epoch != epoch))
            {
                var replica = world.Replicas[index] with { HasServed = false };
                var isPromised = reporting.Contains(index) || world.Descends(epoch, replica.Epoch);
                next = next.With(index, replica with { IsGivenUp = true, Follows = isPromised ? epoch : 0 });
            }

            var reported = reporting.Aggregate(0, (bits, index) => bits | (1 << world.Replicas[index].Epoch));
            yield return next with { Rejoin = new Rejoin(slice.SiteOf(standby[0]), epoch, reported, DiscardNumber: 100 * NumberStep) };
        }
    }

    private static bool IsVoter(AncestryWorld world, int index, int epoch) => (world.Epochs[epoch].Voters & (1 << index)) != 0;

    private static bool IsMajority(AncestryWorld world, int epoch, int count) => 2 * count > int.PopCount(world.Epochs[epoch].Voters);

    private static int CommonLength(string first, string second) => first.AsSpan().CommonPrefixLength(second);

    // The last term and then the length decide (§3.6.1). A successor's snapshot has the lowest term of its epoch.
    private static (int Term, int Length) Rank(Replica replica) =>
        (replica.Log is [.., var last] && char.IsDigit(last) ? last : 0, replica.Log.Length);

    private static IEnumerable<List<int>> SubsetsOf(List<int> all) =>
        Enumerable.Range(1, (1 << all.Count) - 1).Select(bits => all.Where((_, at) => (bits & (1 << at)) != 0).ToList());

    private bool IsRunning(AncestryWorld world, int index, int epoch) =>
        world.Replicas[index] is { IsStopped: false, IsCorrupt: false } replica && replica.Epoch == epoch && !IsHalted(world, index);

    /// <summary>No call has given up a new entry.</summary>
    private Replica Grown(AncestryWorld world, int index, Replica replica) => replica with
    {
        IsGivenUp = false,
        Follows = 0,
        HasServed = replica.HasServed || (slice.SiteOf(index) == world.Primary && world.Rejoin?.Site == world.Primary),
    };

    /// <summary>Lets the leader append an entry, or elects another leader, which appends one.</summary>
    private IEnumerable<AncestryWorld> Write(AncestryWorld world, int number)
    {
        var epoch = world.Epochs[number];
        var voters = slice.Replicas.Where(index => IsVoter(world, index, number) && IsRunning(world, index, number)).ToList();
        foreach (var index in world.Entries < slice.Entries ? voters : [])
        {
            var replica = world.Replicas[index];
            var votes = voters.Count(voter => Rank(world.Replicas[voter]).CompareTo(Rank(replica)) <= 0);
            if (index != epoch.Leader && !IsMajority(world, number, votes))
                continue;
            var term = index == epoch.Leader ? epoch.Term : epoch.Term + 1;
            var next = world.With(number, epoch with { Term = term, Leader = index })
                .With(index, Grown(world, index, replica with { Log = replica.Log + (char)('0' + term) }));
            yield return Commit(next with { Entries = world.Entries + 1 }, number);
        }
    }

    /// <summary>Sends the next entry or the commit index to a replica. A standby gets only committed entries.</summary>
    private IEnumerable<AncestryWorld> Replicate(AncestryWorld world, int number)
    {
        var epoch = world.Epochs[number];
        if (epoch.Leader < 0 || !IsRunning(world, epoch.Leader, number))
            yield break;
        var leader = world.Replicas[epoch.Leader];
        foreach (var index in slice.Replicas.Where(index => index != epoch.Leader && IsRunning(world, index, number)))
        {
            var (replica, isCopy) = (world.Replicas[index], slice.SiteOf(index) != slice.SiteOf(epoch.Leader));
            var common = CommonLength(replica.Log, leader.Log);
            var log = common < (isCopy ? leader.Commit : leader.Log.Length) ? leader.Log[..++common] : replica.Log;
            var next = replica with { Log = log, Commit = Math.Max(replica.Commit, Math.Min(leader.Commit, common)) };
            yield return Commit(world.With(index, log == replica.Log ? next : Grown(world, index, next)), number);
        }
    }

    /// <summary>Commits the leader's last entry of its own term that a majority has, and all before it (§3.6.2).</summary>
    private AncestryWorld Commit(AncestryWorld world, int number)
    {
        var epoch = world.Epochs[number];
        var leader = world.Replicas[epoch.Leader];
        for (var count = leader.Log.Length; count > leader.Commit && leader.Log[count - 1] == '0' + epoch.Term; count--)
        {
            var copies = slice.Replicas.Count(index => IsVoter(world, index, number) && world.Replicas[index].Epoch == number
                && CommonLength(world.Replicas[index].Log, leader.Log) >= count);
            if (IsMajority(world, number, copies))
            {
                var committed = world.With(number, epoch with { Committed = leader.Log[..count] });
                return committed.With(epoch.Leader, leader with { Commit = count });
            }
        }

        return world;
    }

    private static IEnumerable<AncestryWorld> Fail(AncestryWorld world, int index) => world.Replicas[index] is { Commit: > 0 } replica
        ? [world.With(index, replica with { IsCorrupt = true }), world.With(index, replica with { LacksEvents = true })]
        : [];

    /// <summary>Recovers from any survivors of one epoch. All of them become voters, or only the founder does.</summary>
    private IEnumerable<AncestryWorld> Recover(AncestryWorld world) =>
        from epoch in Enumerable.Range(0, world.Forks + 1)
        where slice.OldEpochsWrite || epoch == world.Forks
        from survivors in SubsetsOf([.. slice.Replicas.Where(one => slice.SiteOf(one) == world.Primary && IsRunning(world, one, epoch))])
        let founder = survivors.MaxBy(index => Rank(world.Replicas[index]))
        from members in survivors.Count == 1 ? [survivors] : new[] { survivors, [founder] }
        from next in Found(Stop(world, survivors), founder, world.Replicas[founder].Log.Length, members, promotedSite: null)
        select next;

    /// <summary>Promotes any nodes of the other site, at any cut or with their whole logs. A halted site has no cut.</summary>
    private IEnumerable<AncestryWorld> Promote(AncestryWorld world)
    {
        var site = world.Primary == AncestrySlice.East ? AncestrySlice.West : AncestrySlice.East;
        var promoted = world with { Primary = site, IsOtherSiteHalted = true };
        var all = slice.Replicas.Where(index => slice.SiteOf(index) == site).ToList();
        foreach (var members in SubsetsOf(all.FindAll(index => world.Replicas[index] is { IsCorrupt: false, IsStopped: false })))
        {
            var founder = members.MaxBy(index => (world.Epochs[world.Replicas[index].Epoch].Number, Rank(world.Replicas[index])));
            var source = world.Replicas[founder];
            var isCopy = !all.Exists(index => IsVoter(world, index, source.Epoch));
            var next = promoted;
            foreach (var index in all.Where(index => isCopy && world.Replicas[index].Epoch == source.Epoch))
                next = next.With(index, world.Replicas[index] with { IsGivenUp = true });
            members.RemoveAll(index => world.Replicas[index].Epoch != source.Epoch);
            for (var cut = isCopy ? world.Epochs[source.Epoch].Start.Length : source.Log.Length; cut <= source.Log.Length; cut++)
            {
                foreach (var founded in Found(next, founder, cut, members, isCopy ? site : null))
                    yield return founded;
            }
        }
    }

    private static AncestryWorld Stop(AncestryWorld world, List<int> survivors) =>
        survivors.Aggregate(world, static (next, index) => next.With(index, next.Replicas[index] with { IsStopped = true }));

    /// <summary>Founds a successor. Its number is above that of the founder's epoch, and otherwise anywhere among the others.</summary>
    private IEnumerable<AncestryWorld> Found(AncestryWorld world, int founder, int length, List<int> members, string? promotedSite)
    {
        var (source, number) = (world.Replicas[founder], world.Forks + 1);
        var parent = world.Epochs[source.Epoch];
        var lacksEvents = parent.Events == Events.Missing || members.TrueForAll(index => world.Replicas[index].LacksEvents);
        var epoch = new Epoch(0, members.Sum(static index => 1 << index), source.Log[..length] + (char)('A' + number))
        {
            Parent = source.Epoch,
            KnownCommit = Math.Min(source.Commit, length),
            PromotedSite = promotedSite,
            Events = !lacksEvents ? Events.Complete : members.Count == 1 && !slice.Promotes ? Events.Trimmed : Events.Missing,
        };
        var next = members.Aggregate(world, (joined, index) => joined.With(index, new Replica(number, epoch.Start, epoch.Start.Length)));
        return from other in Enumerable.Range(0, number)
               where world.Epochs[other].Number >= parent.Number
               let numbered = epoch with { Number = world.Epochs[other].Number + (NumberStep >> number) }
               select next.With(number, numbered) with { Forks = number };
    }
}
