using Akka.Actor;
using Akka.Smr.Aggregates.Tests.Decisions.Recorded;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Calls;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Histories;

/// <summary>Persists one event for each number. The last one may end the aggregate.</summary>
internal sealed record Note(int[] Numbers, bool Ends = false, int Padding = 0);

internal sealed record Noted(int Number, string Padding);

internal sealed record GetNotes;

internal sealed class Journal : Aggregate<History>
{
    public Journal()
        : base(new History([]))
    {
        Command<Note>((_, note) =>
        {
            var decision = Persist(note.Numbers.Select(number => new Noted(number, new string('x', note.Padding)))).Reply(0);
            return note.Ends ? decision.End() : decision;
        });
        Command<FetchLater>((_, later) =>
        {
            Timers.StartSingleTimer("later", new Note([]), TimeSpan.FromSeconds(later.Seconds));
            return Reply(0);
        });
        Event<Noted>((state, noted) => new History([.. state.Numbers, noted.Number]));
        Query<GetNotes>(state => string.Join(' ', state.Numbers));
    }
}

/// <summary>A simulated region of journals, called through one node. It is new, or has recorded disks.</summary>
internal sealed class JournalRegion(
    SimulatedWorld world, string more = "", string? recorded = null, Props? aggregate = null, string ofSystems = "")
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(2);

    public SimulatedRegion Nodes { get; } =
        Start(new(world, 3, more, ofSystems) { Aggregate = aggregate ?? Props.Create<Journal>() }, world, recorded);

    public Smr Smr => Smr.Get(world["n2"].System);

    public AggregateClient Client => Smr.Aggregates("orders");

    public T Await<T>(Task<T> task) => world.RunUntil(task, Long);

    public AggregateVersion Execute(string id, object command, AggregateVersion? ifVersion = null)
    {
        var result = Await(Client.Execute(id, command, new AggregateCallOptions { IfVersion = ifVersion }));
        Assert.True(result.IsDone, result.ToString());
        return result.Version;
    }

    public List<AggregateEvent> Events(string id, long after = 0) => Await(Client.Events(id, after).ToListAsync().AsTask());

    public string Numbers(string id, long after = 0) =>
        string.Join(' ', Events(id, after).Select(static one => one.Event is Noted noted ? $"{noted.Number}" : one.Event.GetType().Name));

    public AggregateResult<string> At(string id, long sequence) => Await(Client.QueryAt<string>(id, new GetNotes(), sequence));

    public AggregateResult<string> At(string id, AggregateVersion version) => Await(Client.QueryAt<string>(id, new GetNotes(), version));

    public List<string> AllIds(string? after = null) => Await(Client.Ids(includeEnded: true, after).ToListAsync().AsTask());

    /// <summary>Restarts all nodes with another class.</summary>
    public void Deploy(Props next)
    {
        Nodes.Aggregate = next;
        Restart();
    }

    public void Reshape(Func<RegionClient, Task<SmrResult<Aggregates.Placement.RegionPlan>>> start)
    {
        Nodes.RunAdmin(start);
        Nodes.Until(static plan => plan.Handovers.Count == 0, Long);
    }

    /// <summary>Restarts all nodes from snapshots.</summary>
    public void Restart()
    {
        foreach (var shard in Nodes.RunAdmin(static region => region.Plan()).Slices.Distinct())
        {
            foreach (var node in Nodes.Nodes)
                Await(Smr.Get(world[node].System).Client($"orders.{shard}").TakeSnapshot());
        }

        Nodes.RestartAll();
        world.RunFor(TimeSpan.FromSeconds(10));
    }

    private static SimulatedRegion Start(SimulatedRegion nodes, SimulatedWorld world, string? recorded)
    {
        if (recorded is not null)
            RecordedRegion.Restore(world, recorded);
        return nodes.StartAll();
    }
}
