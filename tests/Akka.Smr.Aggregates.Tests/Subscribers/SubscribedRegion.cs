using Akka.Actor;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Projections;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.TestKit;

namespace Akka.Smr.Aggregates.Tests.Subscribers;

/// <summary>A simulated region whose nodes all run one subscriber, which records the numbers that it handles.</summary>
internal sealed class SubscribedRegion
{
    public const string Name = "numbers";

    public static readonly TimeSpan Long = TimeSpan.FromMinutes(10);

    private readonly SimulatedWorld _world;

    public SubscribedRegion(SimulatedWorld world, int nodes, StartAt? startAt, string more = "", string ofSystems = "")
    {
        _world = world;
        StartAt = startAt;
        var single = nodes == 1 ? "members = [\"n1=akka.tcp://sim@n1:2552\"], replicas = 1" : "";
        Region = new SimulatedRegion(world, nodes, $"{single}\n{more}", ofSystems) { OnStart = Subscribe };
    }

    public SimulatedRegion Region { get; }

    /// <summary>Null for nodes that start without the subscriber.</summary>
    public StartAt? StartAt { get; set; }

    /// <summary>A second region of the subscriber, whose proxy each node starts; null for none.</summary>
    public string? OtherRegion { get; set; }

    /// <summary>Runs before each event is recorded. It gets the number, and a function that waits on the node's clock.</summary>
    public Func<int, Func<TimeSpan, Task>, Task> Before { get; set; } = static (_, _) => Task.CompletedTask;

    public bool SkipsAll { get; set; }

    /// <summary>True to return from a call that is cancelled, as a background service does.</summary>
    public bool ReturnsIfCancelled { get; set; }

    public List<(ActorSystem Node, AggregateEvent Event)> Deliveries { get; } = [];

    /// <summary>The numbers in the order of their first delivery.</summary>
    public List<int> Numbers =>
        [.. Deliveries.DistinctBy(static one => one.Event.Key).Select(static one => one.Event.Event).OfType<Added>()
            .Select(static added => added.Number)];

    public ProjectionClient On(string node) => Smr.Get(_world[node].System).Projection(Name);

    public void Add(string id, params int[] numbers) => Array.ForEach(numbers, number => Region.Ask<int>(id, new Add(number)));

    public void Await(Task task) => _world.RunUntil(task, Long);

    public void AwaitCurrent(string node = "n1") => Await(On(node).WaitUntilCurrent());

    public ProjectionStatus Until(Predicate<ProjectionStatus> holds, string node = "n1")
    {
        for (var end = _world.Now + Long; !holds(On(node).Status); _world.RunFor(TimeSpan.FromMilliseconds(100)))
        {
            if (_world.Now > end)
                throw new TimeoutException($"The status is still {On(node).Status}.");
        }

        return On(node).Status;
    }

    public void Restart(string node)
    {
        Region.Kill(node);
        Region.Start(node);
    }

    public void Subscribe(ActorSystem system)
    {
        if (StartAt is not { } startAt)
            return;
        var smr = Smr.Get(system);
        if (OtherRegion is not null)
            smr.StartAggregatesProxy(OtherRegion);
        _ = smr.RunSubscriber(OtherRegion is null ? ["orders"] : ["orders", OtherRegion], new Recorder(this, system, startAt));
    }

    /// <summary>Restarts a node with the proxies of some regions, and with the subscriber if it reads any.</summary>
    public Smr Deploy(string node, string[] started, string[] read, StartAt startAt)
    {
        var system = _world[node].Restart();
        var smr = Smr.Get(system);
        Array.ForEach(started, region => smr.StartAggregatesProxy(region));
        if (read.Length > 0)
            _ = smr.RunSubscriber(read, new Recorder(this, system, startAt));
        return smr;
    }

    private sealed class Recorder(SubscribedRegion owner, ActorSystem node, StartAt startAt)
        : EventSubscriber(SubscribedRegion.Name, startAt)
    {
        public override async Task Handle(IReadOnlyList<AggregateEvent> events, CancellationToken cancellationToken)
        {
            try
            {
                await Record(events, cancellationToken);
            }
            catch (OperationCanceledException) when (owner.ReturnsIfCancelled)
            {
                // The remaining events are not handled.
            }
        }

        public override bool Skips(AggregateEvent failed, Exception exception) => owner.SkipsAll;

        private async Task Record(IReadOnlyList<AggregateEvent> events, CancellationToken cancellationToken)
        {
            foreach (var happened in events)
            {
                if (happened.Event is Added added)
                    await owner.Before(added.Number, time => new TaskClock(node).Delay(time, cancellationToken));
                owner.Deliveries.Add((node, happened));
            }
        }
    }
}
