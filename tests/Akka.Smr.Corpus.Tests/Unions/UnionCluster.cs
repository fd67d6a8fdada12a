using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Aggregates;
using Akka.Smr.Calls;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Corpus.Tests.Unions;

/// <summary>Three simulated nodes with a <see cref="Clerk"/> or a region of <see cref="Desk"/>s. Calls go through n1.</summary>
public sealed class UnionCluster
{
    public const string Region = "desks";

    private const string Group = "clerk";
    private const string Id = "one";

    private static readonly string[] Nodes = ["n1", "n2", "n3"];
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    private readonly SimulatedWorld _world;
    private readonly bool _isActor;

    private UnionCluster(SimulatedWorld world, bool isActor, string settings)
    {
        _world = world;
        _isActor = isActor;
        foreach (var node in Nodes)
        {
            var hosted = CorpusCluster.ConfigurationOf(node, [(isActor ? Group : Region, isActor)]);
            world.AddNode(node, ConfigurationFactory.ParseString(settings).WithFallback(hosted));
        }
    }

    public Smr Smr => Smr.Get(_world["n1"].System);

    /// <summary>The ref of the group or region on n1.</summary>
    public IActorRef Entrance { get; private set; } = null!;

    public SmrClient Actor => Smr.Client(Group);

    public AggregateClient Aggregates => Smr.Aggregates(Region);

    /// <summary>The messages that the handlers have received. They are read with a union value, which needs no conversion.</summary>
    public string Seen => Query<string>(new Question(new AskSeen())).Value!;

    public static void Run(bool isActor, Action<UnionCluster> script, string settings = "", Clerk.Extra extra = Clerk.Extra.None) =>
        SimulatedWorld.Run(1, world =>
        {
            var cluster = new UnionCluster(world, isActor, settings);
            Array.ForEach(Nodes, node => cluster.Start(node, extra));
            cluster.Lead("n1");
            script(cluster);
            cluster.AssertNoFault();
        });

    public Answer<T> Execute<T>(object command) => _isActor
        ? Answer<T>.Of(Await(Actor.Execute<T>(command)))
        : Answer<T>.Of(Await(Aggregates.Execute<T>(Id, command)));

    public Answer<T> Query<T>(object query) =>
        _isActor ? Answer<T>.Of(Await(Actor.Query<T>(query))) : Answer<T>.Of(Await(Aggregates.Query<T>(Id, query)));

    public T Await<T>(Task<T> call) => _world.RunUntil(call, Patience);

    public void AwaitSeen(string expected)
    {
        Until(() => Seen == expected);
        Assert.Equal(expected, Seen);
    }

    public void Restart(string node, Clerk.Extra extra = Clerk.Extra.None)
    {
        _world[node].Kill();
        Start(node, extra);
        Until(() => StatusOn(node)?.Leader is not null);
    }

    public void Lead(string node) => Assert.True(Until(() => StatusOn(node) is { Leader: { } leader }
        && (leader == node || Await(ClientOn(node)!.TransferLeadership(node)).IsDone)));

    private static Props Effects() => new EffectHandlers()
        .Add<Job>(static (job, _, _) => Task.FromResult<object?>(job.Value is Print print ? print.Result : null))
        .Add<Refund>(static (refund, _, _) => Task.FromResult<object?>(new Pay(-refund.Amount)))
        .ToProps();

    private void Start(string node, Clerk.Extra extra)
    {
        var smr = Smr.Get(_world[node].Start());
        var started = _isActor
            ? smr.Start(Group, Props.Create<Clerk>(extra), Effects())
            : smr.StartAggregates(Region, Props.Create<Desk>(), effects: Effects());
        if (node == "n1")
            Entrance = started;
    }

    private void AssertNoFault()
    {
        // The followers apply the commands, and then the leader's receipts.
        _world.RunFor(TimeSpan.FromSeconds(3));
        Assert.All(Nodes, node => Assert.Null(StatusOn(node)!.Fault));
    }

    private bool Until(Func<bool> condition)
    {
        for (var deadline = _world.Now + Patience; _world.Now < deadline; _world.RunFor(TimeSpan.FromMilliseconds(250)))
        {
            if (condition())
                return true;
        }

        return false;
    }

    private SmrClient? ClientOn(string node) => Hosted.ClientOf(_world[node], _isActor ? Group : Region, _isActor);

    private GroupStatus? StatusOn(string node) => ClientOn(node) is { } client ? Await(client.Status()) : null;
}

/// <summary>The common parts of the results of actors and aggregates.</summary>
public sealed record Answer<T>(SmrOutcome Outcome, T? Value, string? Detail)
{
    internal static Answer<T> Of(SmrResult<T> result) => new(result.Outcome, result.Value, result.Detail);

    internal static Answer<T> Of(AggregateResult<T> result) => new(result.Outcome, result.Value, result.Detail);

    public T? Done()
    {
        Assert.True(Outcome == SmrOutcome.Done, $"{Outcome}: {Detail}");
        return Value;
    }

    public void Is(SmrOutcome outcome, string detail)
    {
        Assert.Contains(detail, Detail, StringComparison.Ordinal);
        Assert.Equal(outcome, Outcome);
    }
}
