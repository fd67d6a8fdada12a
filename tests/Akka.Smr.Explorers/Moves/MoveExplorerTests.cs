using System.Runtime.CompilerServices;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Replicas.Moves;
using Xunit;

namespace Akka.Smr.Explorers.Moves;

/// <summary>Exhaustive searches of the production rules by which members move between folders, with up to five nodes.</summary>
public sealed class MoveExplorerTests
{
    private const int MaxSteps = 30;

    private static readonly StateCounts Counts = new("tests/Akka.Smr.Explorers/Moves");

    /// <summary>Nodes start and crash, and the leader may be wrong about all of them. None announces a departure.</summary>
    [Fact]
    [Trait("Category", "Quick")]
    public void Suspicion_is_harmless() => Search(
        static world => [.. Starts(world), .. Kills(world, static _ => true), .. CatchUps(world), .. Steps(world, mistakes: 4)],
        static world => world.Voters >= MoveWorld.Size);

    /// <summary>The orchestrator stops any node once a new one is ready. The stopped node may be killed at any moment.</summary>
    [Fact]
    public void Rollout_keeps_the_majority() => Search(
        static world =>
        [
            .. Starts(world), .. CatchUps(world), .. Steps(world, mistakes: 1), .. Hurries(world),
            .. Kills(world, static node => node.Life != Life.Staying),
            .. IsReady(world) ? Leaves(world).Concat(Kills(world, static _ => true)) : [],
        ],
        static world => world.HasMajority);

    /// <summary>Any nodes leave in order while one voter stays. Copies may take longer than they wait.</summary>
    [Fact]
    public void Scale_in_keeps_the_majority() => Search(
        static world =>
        [
            .. Starts(world), .. CatchUps(world), .. Steps(world, mistakes: 0), .. Hurries(world), .. Exits(world),
            .. Leaves(world).Where(static next => next.Nodes.Contains(new ModelNode(Seat.Voter, Life.Staying))),
        ],
        static world => world.HasMajority);

    /// <summary>After any events, a group that has a majority and enough staying nodes reaches its size, and stops changing.</summary>
    [Fact]
    public void Converges() => Search(
        static world =>
        [
            .. Starts(world), .. CatchUps(world), .. Steps(world, mistakes: 1), .. Hurries(world), .. Leaves(world),
            .. Kills(world, static _ => true),
        ],
        static world => !world.HasMajority || world.Nodes.Count(static node => node.Life == Life.Staying) < MoveWorld.Size
            || Settles(world));

    /// <summary>
    /// Any empty node may take itself for the founder, as in a partition or after a total loss. It may restart between the marker and its
    /// first record, and any folder may be emptied.
    /// </summary>
    [Fact]
    [Trait("Category", "Quick")]
    public void No_empty_restart()
    {
        // Each bit stands for a node. The marker names a node's storage, or -1 for one that no longer exists.
        var start = (Marker: (int?)null, Claimed: 0, HasData: 0, Bootstraps: 0);
        var seen = new HashSet<(int?, int, int, int)> { start };
        var open = new Queue<(int? Marker, int Claimed, int HasData, int Bootstraps)>([start]);
        while (open.TryDequeue(out var state))
        {
            Assert.True(state.Bootstraps <= 1, $"The group was bootstrapped twice: {state}");
            for (var node = 0; node < MoveWorld.MaxNodes; node++)
            {
                var bit = 1 << node;
                var restarted = state with { Claimed = state.Claimed & ~bit };
                Visit(restarted);
                Visit(restarted with { HasData = state.HasData & ~bit, Marker = state.Marker == node ? -1 : state.Marker });
                if ((state.HasData & bit) == 0 && FoundingMarker.Permits(state.Marker is null ? null : $"{state.Marker}", $"{node}"))
                    Visit(state with { Marker = state.Marker ?? node, Claimed = state.Claimed | bit });
                if ((state.Claimed & bit) != 0)
                    Visit(restarted with { HasData = state.HasData | bit, Bootstraps = state.Bootstraps + 1 });
            }
        }

        Assert.Contains(seen, static state => state.Item4 == 1);

        void Visit((int?, int, int, int) next)
        {
            if (seen.Add(next))
                open.Enqueue(next);
        }
    }

    private static void Search(
        Func<MoveWorld, List<MoveWorld>> successors, Func<MoveWorld, bool> holds, [CallerMemberName] string test = "")
    {
        var parents = new Dictionary<int, MoveWorld?> { [MoveWorld.Founded.Key] = null };
        var open = new Queue<MoveWorld>([MoveWorld.Founded]);
        while (open.TryDequeue(out var world))
        {
            if (!holds(world))
                Assert.Fail($"{test} is violated after:\n{string.Join('\n', PathTo(world).Reverse())}");
            if (!world.HasMajority)
                continue;
            foreach (var next in successors(world).Where(next => parents.TryAdd(next.Key, world)))
                open.Enqueue(next);
        }

        Counts.RequireAtLeast($"moves-{test.ToLowerInvariant().Replace('_', '-')}", parents.Count);

        IEnumerable<MoveWorld> PathTo(MoveWorld last)
        {
            for (var world = last; world is not null; world = parents[world.Key])
                yield return world;
        }
    }

    private static bool IsReady(MoveWorld world) =>
        world.IsComplete && world.Nodes.Count(static node => node.Life == Life.Staying) > MoveWorld.Size;

    private static bool Settles(MoveWorld world)
    {
        for (var step = 0; step < MaxSteps; step++)
        {
            if ((Steps(world, mistakes: 0).FirstOrDefault() ?? CatchUps(world).FirstOrDefault()) is not { } next)
                return world.IsComplete;
            world = next;
        }

        return false;
    }

    private static MoveWorld[] Starts(MoveWorld world) => world.Nodes.Length < MoveWorld.MaxNodes ? [world.WithNewNode()] : [];

    private static IEnumerable<MoveWorld> Leaves(MoveWorld world) =>
        world.Where(static node => node.Life == Life.Staying).Select(node => world.With(node, Life.Leaving));

    private static IEnumerable<MoveWorld> Hurries(MoveWorld world) =>
        world.Where(static node => node is { Seat: Seat.Voter, Life: Life.Leaving }).Select(node => world.With(node, Life.Urgent));

    private static IEnumerable<MoveWorld> Kills(MoveWorld world, Func<ModelNode, bool> isTarget) =>
        world.Where(node => node.IsRunning && isTarget(node)).Select(node => world.With(node, Life.Stopped));

    private static IEnumerable<MoveWorld> CatchUps(MoveWorld world) =>
        world.Where(static node => node is { Seat: Seat.Learner, IsRunning: true }).Select(node => world.With(node, Seat.CaughtUp));

    /// <summary>A voter stops when it expects no removal, or when its last seconds have brought none. Other nodes do not wait.</summary>
    private static IEnumerable<MoveWorld> Exits(MoveWorld world)
    {
        var waits = MembershipRules.CanReplaceLeavers(world.View(leader: -1, world.TrueContacts()));
        var isStuck = !Steps(world, mistakes: 0).Any();
        return Kills(
            world, node => node.Life != Life.Staying && (node.Seat != Seat.Voter || !waits || (node.Life == Life.Urgent && isStuck)));
    }

    /// <summary>Returns the changes of each possible leader that misjudges up to this number of other nodes.</summary>
    private static IEnumerable<MoveWorld> Steps(MoveWorld world, int mistakes) =>
        from leader in world.Leaders()
        from contacts in Misjudged(world.TrueContacts(), leader, first: 0, mistakes)
        let next = world.Step(leader, contacts)
        where next is not null
        select next;

    private static IEnumerable<Contact[]> Misjudged(Contact[] contacts, int leader, int first, int mistakes)
    {
        yield return contacts;
        for (var node = first; node < contacts.Length && mistakes > 0; node++)
        {
            for (var contact = Contact.Live; contact <= Contact.Lost; contact++)
            {
                if (node == leader || contact == contacts[node])
                    continue;
                Contact[] changed = [.. contacts];
                changed[node] = contact;
                foreach (var further in Misjudged(changed, leader, node + 1, mistakes - 1))
                    yield return further;
            }
        }
    }
}
