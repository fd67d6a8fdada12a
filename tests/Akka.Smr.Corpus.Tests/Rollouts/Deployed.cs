using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Smr.Aggregates;
using Akka.Smr.TestKit;

namespace Akka.Smr.Corpus.Tests.Rollouts;

/// <summary>
/// A change as an aggregate or as an actor in a <see cref="Rollout"/>. Every answer must be that of one build's plain functions for all
/// commands that were served.
/// </summary>
public sealed class Deployed(Change change, bool isActor)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private readonly Dictionary<string, (SimulatedNode Node, DomainModel Build, IActorRef Entrance)> _nodes = [];
    private SimulatedWorld _world = null!;
    private int _steps;

    public Change Change => change;

    public bool IsActor => isActor;

    /// <summary>The name of the group or region.</summary>
    public string Name { get; } = $"{change.Name}-{(isActor ? "actor" : "aggregate")}";

    public ChangeVerdict? Expected => isActor ? change.AsActor : change.AsAggregate;

    public ChangeVerdict Verdict { get; private set; }

    /// <summary>The observation that has led to the verdict.</summary>
    public string Finding { get; private set; } = "";

    /// <summary>Runs a part of the script, unless an earlier one has ended it.</summary>
    public void Attempt(Action part)
    {
        try
        {
            if (Verdict < ChangeVerdict.Stops)
                part();
        }
        catch (Exception thrown)
        {
            // A request also fails if its replica has stopped. A replica that is restarting shows no fault in its status.
            var isRestarting = thrown is SmrRejectedException { Reason: SmrRejection.Unavailable }
                && thrown.Message.Contains("The state machine failed", StringComparison.Ordinal);
            var isUnreadable = thrown is SmrCommandFailedException && thrown.Message.Contains("\" is unreadable", StringComparison.Ordinal);
            var verdict = isRestarting ? ChangeVerdict.Stops : isUnreadable ? ChangeVerdict.Unreadable : ChangeVerdict.Fails;
            if (!HasAnyStopped())
                Record(verdict, $"{thrown.GetType().Name}: {thrown.Message}");
        }
    }

    public void Start(SimulatedWorld world, SimulatedNode node, bool isNew)
    {
        (_world, var smr, var build) = (world, Smr.Get(node.System), isNew ? change.New : change.Old);
        var entrance = isActor
            ? smr.Start(Name, build.Actor)
            : smr.StartAggregates(Name, (isNew ? change.NewAggregate : null) ?? build.Aggregate);
        _nodes[node.Name] = (node, build, entrance);
    }

    /// <summary>Waits until a node's replica knows a leader.</summary>
    public void AwaitLeader(string node) => Await(node, () => StatusOf(node)?.Leader is not null);

    /// <summary>Makes a node's replica the leader.</summary>
    public void Lead(string node) => Await(
        node, () => StatusOf(node)?.Leader == node || _world.RunUntil(GroupOn(node)!.TransferLeadership(node), Patience).IsDone);

    /// <summary>Sends the next command of a node's build through that node, and checks its reply.</summary>
    public void Send(string node)
    {
        var (host, build, _) = _nodes[node];
        try
        {
            var reply = Ask(node, build.CreateCommand(_steps + 1, host.System));
            _steps++;
            Compare($"the reply through {node}", build.TextOfReply(reply));
        }
        catch (SmrRejectedException held) when (held.Reason == SmrRejection.NotYetHandled && IsMixed())
        {
            Record(ChangeVerdict.HeldBack, held.Message);
        }
    }

    public void TakeSnapshot(string node)
    {
        if (_world.RunUntil(GroupOn(node)!.TakeSnapshot(), Patience) is { IsDone: false } refused)
            throw new InvalidOperationException($"{node} takes no snapshot: {refused}");
    }

    /// <summary>Checks the state of a node's own replica.</summary>
    public void Check(string node)
    {
        if (!HasStopped(node))
            Compare($"the state of {node}", (string)Ask(node, new SmrQuery(new Describe(), ReadConsistency.Local)));
    }

    private bool IsMixed() => _nodes.Values.Any(one => !ReferenceEquals(one.Build, change.New));

    private SmrClient? GroupOn(string node) => Hosted.ClientOf(_nodes[node].Node, Name, isActor);

    private GroupStatus? StatusOf(string node) => GroupOn(node) is { } group ? _world.RunUntil(group.Status(), Patience) : null;

    private bool HasAnyStopped()
    {
        try
        {
            return _nodes.Keys.Any(HasStopped);
        }
        catch (Exception silent) when (silent is SimulationException or TimeoutException or SmrRejectedException)
        {
            return false;
        }
    }

    private bool HasStopped(string node)
    {
        if (_nodes[node].Node.State != NodeState.Running || StatusOf(node) is not { FaultKind: not ReplicaFault.None } status)
            return false;
        Record(ChangeVerdict.Stops, $"{node} has the fault {status.FaultKind}: {status.Fault}");
        return true;
    }

    private void Await(string node, Func<bool> condition)
    {
        for (var deadline = _world.Now + Patience; !HasStopped(node) && !condition(); _world.RunFor(Interval))
        {
            if (_world.Now > deadline)
                throw new TimeoutException($"{node} has waited for the leader for {Patience}.");
        }
    }

    private object Ask(string node, object message)
    {
        var answer = _world.RunUntil(_nodes[node].Entrance.Ask<object>(isActor ? message : new ShardingEnvelope("one", message)), Patience);
        return answer is Status.Failure failure ? throw failure.Cause : answer;
    }

    private void Compare(string what, string seen)
    {
        string[] right = [ExpectedOf(change.Old), ExpectedOf(change.New)];
        if (!right.Contains(seen, StringComparer.Ordinal))
            Record(ChangeVerdict.Wrong, $"{what} is [{seen}], but must be [{string.Join("] or [", right)}].");
    }

    private string ExpectedOf(DomainModel build) => build.TextOf(Enumerable.Range(1, _steps)
        .Select(step => build.CreateCommand(step, _world.Nodes[0].System)).Aggregate(build.CreateInitial(), build.ApplyTo));

    private void Record(ChangeVerdict verdict, string finding)
    {
        if (verdict > Verdict)
            (Verdict, Finding) = (verdict, $"After command {_steps}: {finding}");
    }
}
