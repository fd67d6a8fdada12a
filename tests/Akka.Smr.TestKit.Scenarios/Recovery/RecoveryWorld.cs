using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Recovery;

/// <summary>A simulated group of <see cref="Notebook"/>s, and the actions of its operator.</summary>
internal sealed class RecoveryWorld
{
    public const string Name = "notes";

    public static readonly TimeSpan Long = TimeSpan.FromMinutes(2);

    public static readonly RecoveryOptions Confirmed = new() { MissingMembersAreStopped = true };

    private readonly SimulatedGroup _group;

    private RecoveryWorld(SimulatedWorld world, int nodes, string config)
    {
        World = world;
        _group = new SimulatedGroup(
            world, Name, Props.Create<Notebook>(), [.. Enumerable.Range(1, nodes).Select(static number => $"n{number}")],
            ConfigurationFactory.ParseString(config))
        {
            Effects = Props.Create(() => new SilentWorker(Calls)),
        };
        _group.Start();
    }

    public SimulatedWorld World { get; }

    /// <summary>The attempts to execute an effect. None is answered.</summary>
    public List<EffectCall> Calls { get; } = [];

    public SmrClient this[string node] => Smr.Get(World[node].System).Client(Name);

    public static void Run(ulong seed, int nodes, Action<RecoveryWorld> script, string config = "") =>
        SimulatedWorld.Run(seed, world => script(new RecoveryWorld(world, nodes, config)));

    public IActorRef Replica(string node) => _group.Replica(node);

    public T Await<T>(Task<T> task) => World.RunUntil(task, Long);

    public void Start(params string[] nodes) => Array.ForEach(nodes, node => _group.Start(node));

    public void Crash(params string[] nodes) => Array.ForEach(nodes, node => World[node].Crash());

    /// <summary>Stops nodes and empties their storage.</summary>
    public void Wipe(params string[] nodes)
    {
        Crash(nodes);
        Array.ForEach(nodes, node => World[node].Disk.Wipe());
    }

    /// <summary>Writes consecutive numbers, and returns the index of the last.</summary>
    public long Write(string node, int from, int count, int padding = 0)
    {
        var index = 0L;
        foreach (var number in Enumerable.Range(from, count))
        {
            var note = new Note(number, new string('x', padding));
            index = Until(() => this[node].Execute<int>(note, $"note-{number}", 1), static result => result.IsDone).Index;
        }

        return index;
    }

    public int[] Read(string node, ReadConsistency consistency = ReadConsistency.Linearizable) =>
        Until(() => this[node].Query<int[]>(new GetNotes(), consistency), static result => result.IsDone).Value!;

    /// <summary>Reads the numbers in the feed from its beginning, until there are this many.</summary>
    public List<int> Events(string node, int count)
    {
        var (numbers, after) = (new List<int>(), 0L);
        while (numbers.Count < count)
        {
            var events = Until(() => this[node].ReadEvents(after), static events => events.Count > 0);
            numbers.AddRange(events.Select(static published => ((Note)published.Event!).Number));
            after = events[^1].Sequence;
        }

        return numbers;
    }

    public GroupStatus AwaitStatus(string node, Predicate<GroupStatus> isRight) => Until(() => this[node].Status(), isRight);

    public RecoveryPlan Inspect(string node) => Await(this[node].InspectSurvivors());

    public RecoveryReport Recover(string node) => Await(this[node].Recover(Inspect(node), Confirmed));

    /// <summary>Repeats a call until its result is right.</summary>
    public T Until<T>(Func<Task<T>> call, Predicate<T> isRight)
    {
        for (var end = World.Now + Long; ; World.RunFor(TimeSpan.FromMilliseconds(200)))
        {
            var result = Await(call());
            if (isRight(result))
                return result;
            Assert.True(World.Now < end, $"Seed {World.Seed}: the result is still {result}.");
        }
    }

    /// <summary>
    /// Runs until a node's disk has started or finished writing this many times, and returns false if the task completes first.
    /// </summary>
    public bool RunToDiskStep(string node, int step, Func<bool> isOver)
    {
        var disk = World[node].Disk;
        var (pending, steps) = (0, 0);
        World.RunUntil(
            () =>
            {
                var now = disk.Journal.Pending + disk.Snapshots.Pending;
                (steps, pending) = (steps + (now == pending ? 0 : 1), now);
                return steps >= step || isOver();
            },
            Long);
        return steps >= step;
    }

    private sealed class SilentWorker(List<EffectCall> calls) : UntypedActor
    {
        protected override void OnReceive(object message) => calls.Add((EffectCall)message);
    }
}
