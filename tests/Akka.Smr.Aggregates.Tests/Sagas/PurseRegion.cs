using Akka.Actor;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Calls;
using Akka.Smr.Model.Health;
using Akka.Smr.Product.Simulation.Oracle;
using Akka.Smr.TestKit;

namespace Akka.Smr.Aggregates.Tests.Sagas;

/// <summary>Makes a purse execute some commands in another one.</summary>
internal sealed record PayOut(string To, Credit[] Credits, bool Ends = false);

internal record Credit(string Text);

[MayBeDropped]
internal sealed record Farewell(string Text) : Credit(Text);

/// <summary>Records the credits that it gets, and the answers to those that it sends.</summary>
internal sealed class Purse : Aggregate<Lines>
{
    public Purse(PurseRegion region)
        : base(new Lines([]))
    {
        Command<PayOut>((_, c) =>
        {
            foreach (var credit in c.Credits)
                Effects.Execute("orders", c.To, credit);
            return c.Ends ? Persist(new Jotted("closed")).End() : Reply(null);
        });
        Command<Announce>((_, c) =>
        {
            Effects.Run(c);
            return Reply(null);
        });
        Command<Credit>((_, c) => region.Failing.Contains(c.Text) ? throw new IOException("The check has failed.")
            : Id == PurseRegion.Frozen ? Refuse("frozen")
            : Persist(new Jotted($"{c.Text[0]}")));
        Command<CommandAnswered>((_, answer) => region.Failing.Contains("answer")
            ? throw new IOException("The answer has failed.")
            : Persist(new Jotted(answer.IsDone ? "done" : "refused")));
        Event<Jotted>(static (lines, e) => new Lines([.. lines.All, e.Line]));
        Query<GetLines>(static lines => lines);
    }
}

/// <summary>A simulated region of purses, on n1 to n3 or on n1 alone.</summary>
internal sealed class PurseRegion
{
    /// <summary>The id of the purse that refuses every credit.</summary>
    public const string Frozen = "frozen";

    private static readonly TimeSpan Long = TimeSpan.FromMinutes(5);

    private readonly SimulatedWorld _world;

    public PurseRegion(SimulatedWorld world, int nodes = 1, string more = "", string ofSystems = "")
    {
        _world = world;
        var members = nodes == 1 ? "members = [\"n1=akka.tcp://sim@n1:2552\"], replicas = 1" : "";
        var settings = $"shards = 1, group.effects.max-retry-interval = 1 s, group.effects.max-attempts = 1000\n{members}\n{more}";
        Region = new SimulatedRegion(world, nodes, settings, ofSystems) { Aggregate = Props.Create<Purse>(this) }.StartAll();
    }

    public SimulatedRegion Region { get; }

    /// <summary>The texts of the credits whose handler throws, and "answer" if the handler of answers does.</summary>
    public HashSet<string> Failing { get; } = [];

    public Smr Smr => Smr.Get(_world[Region.Refs[0].Node].System);

    public AggregateClient Purses => Smr.Aggregates("orders");

    public void Pay(string from, string to, params string[] texts) =>
        Send(from, new PayOut(to, [.. texts.Select(static text => new Credit(text))]));

    public void Send(string id, object command) => Await(Purses.Execute(id, command)).ValueOrThrow();

    public void Erase(string id) => _world.RunUntil(Purses.Erase(id), Long);

    /// <summary>Returns the obstacles.</summary>
    public IReadOnlyList<string> Purge() => Await(Purses.Purge()).Remaining;

    public void Settle() => _world.RunFor(TimeSpan.FromSeconds(5));

    public string LinesOf(string id) => string.Join(' ', Await(Purses.Query<Lines>(id, new GetLines())).ValueOrThrow().All);

    public SetAsideReport Report() => Region.RunAdmin(static admin => admin.GetSetAsideWork());

    public bool Discard(SetAsideWork work) => Region.RunAdmin(admin => admin.DiscardSetAsideWork(work.AggregateId, work.Name));

    public string Leader() => Region.Refs.Select(static at => at.Node).Single(node => Region.StatusOf(1, node).Role == "Leader");

    public string? Warning() => Region.StatusOf(1, Leader()).Warning();

    public bool Stores(string text) => Region.Nodes.Any(node => DiskSearch.Find(_world[node].Disk, text).Count > 0);

    public T Await<T>(Task<T> task) => _world.RunUntil(task, Long);
}
