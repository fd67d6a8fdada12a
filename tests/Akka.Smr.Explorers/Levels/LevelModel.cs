using Akka.Smr.Explorers.Slots;
using Akka.Smr.Replicas.Upgrades;

namespace Akka.Smr.Explorers.Levels;

/// <summary>
/// An upgrade while the leaders of this release run <see cref="LevelRules"/>. A node may stop, stay down, or return with another release
/// or hold. A leader of the previous release raises the level only to what all announce.
/// </summary>
internal sealed class LevelModel
{
    private const byte Previous = FeatureLevels.Previous;
    private const byte Newest = FeatureLevels.Newest;

    /// <summary>The releases and holds with which a node may start. The first has skipped a release, and no node returns to it.</summary>
    public static IReadOnlyList<LevelNode> Installations { get; } =
        [new(Previous - 1, Previous - 1), new(Previous, Previous - 1), new(Previous, Previous), new(Newest, Previous), new(Newest, Newest)];

    public Func<LevelFacts, int?> Next { get; init; } = static facts => LevelRules.Next(facts);

    public Func<LevelFacts, bool> MayWrite { get; init; } = static facts => LevelRules.MayWrite(facts);

    /// <summary>Returns the number of states.</summary>
    public int Explore(LevelWorld first) => StateSearch.Exhaust(first, Steps);

    private IEnumerable<LevelWorld> Steps(LevelWorld world)
    {
        if (world.Leader.IsCurrent)
        {
            if (MayWrite(FactsOf(world)) && world.Logged < Previous)
                throw Violation("NoOldWrite", "the leader writes below the previous level", world);
            CheckProgress(world);
        }

        return [.. Progress(world), world with { IsPaused = !world.IsPaused }, .. Returns(world), .. world.Faults > 0 ? Faults(world) : []];
    }

    /// <summary>Returns the steps that happen sooner or later. One that is not possible leaves the state unchanged.</summary>
    private IEnumerable<LevelWorld> Progress(LevelWorld world)
    {
        for (var i = 0; i < world.Others.Length; i++)
            yield return world.WithOther(i, world.Others[i] with { IsHeard = world.Others[i].IsAdmitted });
        yield return world with { IsTermNew = false };
        var isCommitted = world.Start != TermStart.Logged;
        if (world.CanCommit)
            yield return world with { Committed = world.Logged, Start = isCommitted ? world.Start : TermStart.Committed };
        yield return world with { Applied = world.Committed, Start = isCommitted ? TermStart.Applied : world.Start };
        yield return world.Leader.IsCurrent ? Raise(world) : RaiseAsPreviousRelease(world);
    }

    private static IEnumerable<LevelWorld> Returns(LevelWorld world) =>
        from index in Enumerable.Range(0, world.Others.Length)
        where world.Others[index].IsDown
        from node in Installations.Skip(1)
        where node.Reads >= world.Logged
        select world.WithOther(index, node);

    private static IEnumerable<LevelWorld> Faults(LevelWorld world)
    {
        world = world with { Faults = (byte)(world.Faults - 1) };
        for (var i = 0; i < world.Others.Length; i++)
            yield return world.WithOther(i, new LevelNode { IsDown = true });
        for (var winner = 0; winner < 3; winner++)
        {
            if (!world.Members[winner].IsAdmitted)
                continue;
            var members = world.Members.With(winner, world.Leader).With(0, world.Members[winner]);
            var elected = world with
            {
                Members = new(Unheard(members.First), Unheard(members.Second), Unheard(members.Third)),
                Standby = Unheard(world.Standby),
                Applied = 0,
                Proposed = 0,
                Start = TermStart.Logged,
                IsTermNew = true,
            };
            yield return elected;
            yield return elected with { Logged = world.Committed };
        }

        static LevelNode Unheard(LevelNode node) => node with { IsHeard = false };
    }

    private LevelWorld Raise(LevelWorld world)
    {
        if (Next(FactsOf(world)) is not { } level)
            return world;
        if (world.IsPaused)
            throw Violation("NoEntryInPause", $"the leader logs level {level} during a pause", world);
        if (level < Previous)
            throw Violation("NoOldWrite", $"the leader logs level {level}", world);
        if (level > Previous && world.Others.Append(world.Leader).Any(node => node.IsDown || node.Announces < level))
            throw Violation("HoldKeepsRollback", $"the leader logs level {level} without the consent of a node", world);
        if (world.Start != TermStart.Applied && (!world.IsNewGroup || level == Previous))
            throw Violation("SkippedReleaseCanReturn", $"the leader logs level {level} before admitted members have made it ready", world);
        if (level <= world.Proposed)
            throw Violation("OneEntryPerLevel", $"the leader logs level {level} again", world);
        return WithLevel(world, level);
    }

    private static LevelWorld RaiseAsPreviousRelease(LevelWorld world)
    {
        var facts = FactsOf(world);
        var agreed = Math.Min(facts.OfMembers, facts.OfStandby);
        return facts is { IsReady: true, IsPaused: false } && agreed > world.Logged ? WithLevel(world, agreed) : world;
    }

    private static LevelWorld WithLevel(LevelWorld world, int level) =>
        world with { Logged = Math.Max(world.Logged, (byte)level), Proposed = (byte)level, IsNewGroup = false };

    /// <summary>Checks where the group ends up if no node stops or starts any more.</summary>
    private void CheckProgress(LevelWorld world)
    {
        if (!world.CanCommit || world.IsPaused)
            return;
        var last = world;
        while (Progress(last).FirstOrDefault(next => next != last, last) is var later && later != last)
            last = later;
        if (!MayWrite(FactsOf(last)))
            throw Violation("NoStall", "a leader with a quorum never writes", last);
        if (last.Applied < Newest && last.Others.Append(last.Leader).All(static node => node is { IsDown: false, Announces: Newest }))
            throw Violation("LevelRises", "all nodes agree to a level that is never logged", last);
    }

    private static LevelFacts FactsOf(LevelWorld world)
    {
        var ofMembers = Math.Min(Heard(world.Members.Second), Heard(world.Members.Third));
        return new LevelFacts(world.Applied, world.Proposed, ofMembers, Heard(world.Standby))
        {
            IsReady = world.Start == TermStart.Applied,
            IsNewGroup = world.IsNewGroup,
            IsTermNew = world.IsTermNew,
            IsPaused = world.IsPaused,
        };

        int Heard(LevelNode node) => node.IsHeard ? Math.Min(node.Announces, world.Leader.Announces) : 0;
    }

    private static SafetyViolationException Violation(string property, string what, LevelWorld world) =>
        new(property, $"{what}, in {world}");
}
