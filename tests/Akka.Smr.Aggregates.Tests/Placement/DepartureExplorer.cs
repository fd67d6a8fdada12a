using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Placement;

/// <summary>
/// Explores every order of the placement rules and the events of five nodes, for one group of three. A membership change is atomic, and
/// needs a running majority before and after it.
/// </summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class DepartureExplorer
{
    private const int Size = 3;
    private const int MaxSteps = 30;
    private const string Names = "abcde";

    // The state of a node is one character. The plan knows of a killed node only what it has said before.
    private const char NotStarted = '.';
    private const char Running = 'r';
    private const char SuspectedAway = 'a';
    private const char SuspectedLost = 'l';
    private const char Departing = 'd';
    private const char OutOfTime = 'o';
    private const char Killed = 'K';
    private const char KilledDeparting = 'D';
    private const char Away = 'A';
    private const char Lost = 'L';
    private const char Departed = 'G';

    [Fact]
    public void Suspicion_is_harmless() => Explore(
        static (world, node) => world[node] == NotStarted ? [Running] : [Running, SuspectedAway, SuspectedLost],
        static world => world.Members.Length >= Size);

    /// <summary>The orchestrator stops a node only while the group has all its members, and kills it at any time.</summary>
    [Fact]
    public void Rollout_keeps_majority() => Explore(
        static (world, node) => world[node] switch
        {
            NotStarted => [Running],
            Running when world.IsReady => [Departing, Killed],
            Departing => [OutOfTime, KilledDeparting],
            OutOfTime => [KilledDeparting],
            Killed => [Away],
            Away => [Lost],
            KilledDeparting => [Departed],
            _ => [],
        },
        static world => world.HasMajority(world.Members));

    [Fact]
    public void Any_departures_converge() => Explore(
        static (world, node) => world[node] switch
        {
            NotStarted => [Running],
            Running => [Departing],
            Departing => [OutOfTime],
            _ => [],
        },
        static world => world.Members.Length > 0);

    [Fact]
    public void Member_that_is_out_of_time_is_removed_during_the_copy_of_another() => Assert.Equal(
        new World("orrr.", "abc", 'd', 'a', IsEarly: true), new World("orrr.", "abc", 'd', 'b').Decide());

    [Fact]
    public void Copy_for_balance_replaces_a_departing_member_instead() => Assert.Equal(
        new World("drrr.", "abc", 'd', 'a'), new World("drrr.", "abc", 'd', 'b').Decide());

    [Fact]
    public void Removal_that_would_lose_the_majority_gives_way_to_a_replacement() => Assert.Equal(
        "acd", new World("rLrr.", "abc", Leaving: 'a').Settle([]).Members);

    /// <summary>Checks an invariant in every reachable state, and that the group converges from each if the events end.</summary>
    private static void Explore(Func<World, char, char[]> events, Predicate<World> invariant)
    {
        var first = new World("rrr..", "abc");
        HashSet<World> seen = [first];
        Dictionary<World, World> ends = [];
        for (var open = new Queue<World>([first]); open.TryDequeue(out var world);)
        {
            if (!invariant(world))
                Assert.Fail($"{world} breaks the invariant.");
            var staying = world.Nodes.Count(static state => state is Running or SuspectedAway or SuspectedLost);
            var end = world.Settle(ends);
            var isFull = end.Members.Count(member => end[member] == Running) == Math.Min(Size, staying);
            var hasNoDeparting = end.Members.All(member => end[member] is Running or Lost);
            if (staying > 0 && !(isFull && hasNoDeparting))
                Assert.Fail($"{world} ends as {end}.");

            var next = from node in Names from state in events(world, node) select world.With(node, state);
            foreach (var other in next.Concat([world.Decide(), world.Add(), world.Remove()]).OfType<World>().Where(seen.Add))
                open.Enqueue(other);
        }
    }

    private sealed record World(string Nodes, string Members, char? Joining = null, char? Leaving = null, bool IsEarly = false)
    {
        public bool IsReady => Joining is null && Leaving is null && Members.Count(member => this[member] == Running) >= Size
            && !Nodes.Contains(Killed, StringComparison.Ordinal);

        public char this[char node] => Nodes[node - 'a'];

        public World With(char node, char state) => this with { Nodes = Nodes.Remove(node - 'a', 1).Insert(node - 'a', $"{state}") };

        public bool HasMajority(string members) => members.Count(Runs) > members.Length / 2;

        /// <summary>Returns the world after the coordinator's next decision; null if it has none.</summary>
        public World? Decide()
        {
            var group = new RegionGroup(1, [.. Members.Select(static member => $"{member}")])
            {
                Joining = Joining?.ToString(),
                Leaving = Leaving?.ToString(),
                IsLeavingEarly = IsEarly,
            };
            var nodes = Names.Where(node => this[node] != NotStarted).Select(node => new RegionNode($"{node}", "", "")
            {
                IsDeparting = this[node] is Departing or OutOfTime or KilledDeparting or Departed,
                IsRemovable = true,
                IsOutOfTime = this[node] == OutOfTime,
            });
            var plan = new RegionPlan { Replicas = Size, Nodes = [.. nodes], Groups = [group] };
            var next = DepartureRules.Cancel(plan, LivenessOf, group, coordinators: 0) ?? DepartureRules.Next(plan, LivenessOf)
                ?? (Rebalancer.Of(plan, LivenessOf) is { } move ? group with { Joining = move.To, Leaving = move.From } : null);
            return next is null
                ? null
                : this with { Joining = next.Joining?[0], Leaving = next.Leaving?[0], IsEarly = next.IsLeavingEarly };
        }

        public World? Add() => Joining is { } node && Runs(node) && HasMajority(Members)
            ? this with { Members = string.Concat(Members.Append(node).Order()), Joining = null, IsEarly = false }
            : null;

        public World? Remove() => Leaving is { } node && (Joining is null || IsEarly) && HasMajority(Members)
            && string.Concat(Members.Except([node])) is var rest && HasMajority(rest)
            ? this with { Members = rest, Leaving = null, IsEarly = false }
            : null;

        /// <summary>Lets the plan learn the truth about all nodes, and runs the rules to their end.</summary>
        /// <param name="ends">The results that are known already.</param>
        public World Settle(Dictionary<World, World> ends)
        {
            var world = this with
            {
                Nodes = string.Concat(Nodes.Select(static state => state switch
                {
                    SuspectedAway or SuspectedLost => Running,
                    Killed or Away => Lost,
                    KilledDeparting => Departed,
                    _ => state,
                })),
            };
            return world.RunToEnd(ends, steps: 0);
        }

        private World RunToEnd(Dictionary<World, World> ends, int steps)
        {
            if (steps > MaxSteps)
                Assert.Fail($"{this} never comes to rest.");
            if (!ends.TryGetValue(this, out var end))
                ends[this] = end = (Decide() ?? Remove() ?? Add())?.RunToEnd(ends, steps + 1) ?? this;
            return end;
        }

        private bool Runs(char node) => char.IsLower(this[node]);

        private NodeLiveness LivenessOf(RegionNode node) => this[node.Name[0]] switch
        {
            Running or Killed => NodeLiveness.Available,
            SuspectedAway or Away => NodeLiveness.Away,
            Departing or OutOfTime or KilledDeparting => NodeLiveness.Leaving,
            _ => NodeLiveness.Gone,
        };
    }
}
