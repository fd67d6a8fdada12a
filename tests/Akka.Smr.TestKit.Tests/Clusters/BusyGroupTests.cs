using Akka.Actor;
using Akka.Smr.Clients;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.TestKit.Tests.Clusters;

/// <summary>Tests packed entries, paced snapshots and load shedding in a whole group. All durations are virtual.</summary>
public sealed class BusyGroupTests
{
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(30);

    private readonly List<string> _writers = [];
    private SimulatedWorld _world = null!;
    private SimulatedGroup _group = null!;

    [Fact]
    public void Packed_entries_serve_a_rollback_and_a_lagging_follower() => Run("", parts: 0, () =>
    {
        _world["n3"].Kill();
        _group.Ask<int>("n1", new Count(), Soon);
        Assert.All(Await([.. Enumerable.Range(0, 1100).Select(_ => Send())]), result => Assert.True(result.IsDone));
        Assert.Equal(SmrOutcome.Failed, _world.RunUntil(Client("n1").Execute<int>(new Count(Throws: true)), Soon).Outcome);

        Start("n3", parts: 0);
        _world.RunFor(TimeSpan.FromSeconds(5));

        Assert.All(_group.Members, node => Assert.Equal(1102, TotalOn(node)));
    });

    // A spare follower would write too few records to reach their threshold.
    [Theory]
    [InlineData("raft.snapshot-after-entries = 100")]
    [InlineData("snapshot-after-records = 100, raft.spare-follower-delay = 0")]
    public void Busy_voters_write_their_snapshots_in_turns(string threshold) => Run(threshold, parts: 40, () =>
    {
        Offer(130, perStep: 1, milliseconds: 3);
        Offer(30, perStep: 1, milliseconds: 10);

        Assert.Equal(3, _writers.Distinct().Count());
        Assert.InRange(ChangesOfWriter(), 2, 8);
    });

    [Fact]
    public void Requested_snapshots_of_busy_voters_are_written_in_turns() => Run("", parts: 40, () =>
    {
        var snapshots = RequestSnapshots();
        Offer(60, perStep: 1, milliseconds: 3);
        Offer(60, perStep: 1, milliseconds: 10);

        Assert.All(snapshots, snapshot => Assert.True(snapshot.IsCompleted && _world.RunUntil(snapshot, Soon).IsDone));
        Assert.InRange(ChangesOfWriter(), 2, 8);
    });

    [Fact]
    public void Requested_snapshots_of_an_idle_group_do_not_wait_for_turns() => Run("", parts: 40, () =>
    {
        Assert.All(RequestSnapshots(), snapshot => Assert.True(_world.RunUntil(snapshot, Soon).IsDone));
        Assert.InRange(ChangesOfWriter(), 20, 60);
    });

    [Fact]
    public void Requested_snapshots_stop_taking_turns_when_their_callers_have_waited() => Run("", parts: 200, () =>
    {
        // The pieces take two seconds at full speed, and more than six in turns.
        foreach (var node in _group.Members)
            _world[node].Disk.WriteLatency = Latency.Of(TimeSpan.FromMilliseconds(10));
        var snapshots = RequestSnapshots();
        Offer(400, perStep: 1, milliseconds: 10);

        Assert.All(snapshots, snapshot => Assert.True(snapshot.IsCompleted && _world.RunUntil(snapshot, Soon).IsDone));
    });

    [Fact]
    public void Shed_commands_have_no_effect_and_other_requests_are_served() => Run(
        "max-queue-delay = 200 ms, sessions.window-commands = 8", parts: 0, () =>
    {
        _world.Network.All.Delay(Latency.Of(TimeSpan.FromMilliseconds(20)));
        var offered = Offer(150, perStep: 4, milliseconds: 10);
        offered.AddRange(Enumerable.Range(0, 50).Select(_ => Send()));
        _group["n1"].Tell(new Count(), ActorRefs.NoSender);
        var others = Await([Client("n1").Query<int>(new GetTotal()), Client("n1").Execute<int>(ProxyApi.Idempotent(new Count()))]);
        var results = Await(offered);
        _world.RunFor(TimeSpan.FromSeconds(2));

        Assert.All(others, result => Assert.True(result.IsDone, result.Detail));
        Assert.Contains("max-queue-delay (200 ms)", results[^1].Detail, StringComparison.Ordinal);
        Assert.All(results.Where(result => !result.IsDone), result => Assert.Equal(SmrRejection.Overloaded, result.Rejection));
        Assert.Equal(3 + results.Count(result => result.IsDone), TotalOn("n1"));
        Assert.All(Await(Offer(1, perStep: 60, milliseconds: 1)), result => Assert.True(result.IsDone));
    });

    private void Run(string settings, int parts, Action script) => SimulatedWorld.Run(1, world =>
    {
        _world = world;
        _group = new SimulatedGroup(world, "tally", Machine("", parts), ["n1", "n2", "n3"], $"akka.smr.group {{ {settings} }}");
        foreach (var node in _group.Members)
        {
            world[node].Disk.WriteLatency = Latency.Of(TimeSpan.FromMilliseconds(3));
            Start(node, parts);
        }

        _group.Ask<int>("n1", new Count(), Soon);
        world.RunFor(TimeSpan.FromSeconds(1));
        _writers.Clear();
        script();
    });

    private void Start(string node, int parts) => _group.Start(node, Machine(node, parts));

    private Props Machine(string node, int parts) => Props.Create<Tally>(parts, () => _writers.Add(node));

    private SmrClient Client(string node) => Smr.Get(_world[node].System).Client(_group.Name);

    private Task<SmrResult<int>> Send() => Client("n1").Execute<int>(new Count());

    private List<Task<SmrResult<bool>>> RequestSnapshots() => [.. _group.Members.Select(node => Client(node).TakeSnapshot())];

    private int TotalOn(string node) => _world.RunUntil(Client(node).Query<int>(new GetTotal(), ReadConsistency.Local), Soon).Value;

    private List<SmrResult<int>> Await(List<Task<SmrResult<int>>> calls) => calls.ConvertAll(call => _world.RunUntil(call, Soon));

    private int ChangesOfWriter() => _writers.Zip(_writers.Skip(1)).Count(pair => pair.First != pair.Second);

    private List<Task<SmrResult<int>>> Offer(int steps, int perStep, int milliseconds)
    {
        List<Task<SmrResult<int>>> calls = [];
        for (var step = 0; step < steps; step++)
        {
            calls.AddRange(Enumerable.Range(0, perStep).Select(_ => Send()));
            _world.RunFor(TimeSpan.FromMilliseconds(milliseconds));
        }

        return calls;
    }

    public sealed record Count(bool Throws = false);

    public sealed record GetTotal;

    /// <summary>A counter with a padded snapshot. It reports each part that is well past the unpaced start.</summary>
    public sealed class Tally : StateMachineActor
    {
        private int _total;

        public Tally(int parts, Action onLatePart)
        {
            Command<Count>(count => ++_total > 0 && count.Throws ? throw new InvalidOperationException("Requested.") : _total);
            Query<GetTotal>(_ => _total);
            Snapshot(
                () => PartsOf(_total, parts, onLatePart), () => _total = 0, part => _total += BitConverter.ToInt32(part), isStable: true);
        }

        private static IEnumerable<byte[]> PartsOf(int total, int parts, Action onLatePart)
        {
            yield return BitConverter.GetBytes(total);
            for (var part = 0; total > 0 && part < parts; part++)
            {
                if (part >= 25)
                    onLatePart();
                yield return new byte[64 * 1024];
            }
        }
    }
}
