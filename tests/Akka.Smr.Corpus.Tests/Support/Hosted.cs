using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Smr.Aggregates;
using Akka.Smr.TestKit;

namespace Akka.Smr.Corpus.Tests.Support;

/// <summary>
/// A model as an aggregate or as an actor in a simulated cluster. It compares what the cluster answers with the plain functions, and keeps
/// the worst finding.
/// </summary>
public sealed class Hosted(DomainModel model, bool isActor)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private readonly Dictionary<string, IActorRef> _entrances = [];
    private object _expected = model.CreateInitial();
    private int _steps;
    private bool _hasEnded;

    public DomainModel Model => model;

    public bool IsActor => isActor;

    /// <summary>The name of the group or region.</summary>
    public string Name { get; } = $"{model.Name}-{(isActor ? "actor" : "aggregate")}";

    public Verdict Verdict { get; private set; }

    /// <summary>The observation that has led to the verdict.</summary>
    public string Finding { get; private set; } = "";

    /// <summary>Returns the client of a group, or of a region's only shard; null if that has not started yet.</summary>
    public static SmrClient? ClientOf(SimulatedNode node, string name, bool isActor)
    {
        try
        {
            return Smr.Get(node.System).Client(isActor ? name : $"{name}.1");
        }
        catch (InvalidOperationException)
        {
            // A region starts its shard once it has read its plan.
            return null;
        }
    }

    /// <summary>Runs a part of the script, unless an earlier one has failed. An exception becomes the verdict.</summary>
    public void Attempt(Action part)
    {
        try
        {
            if (!_hasEnded)
                part();
        }
        catch (Exception thrown)
        {
            var isRefusal = thrown is SmrCommandFailedException or InvalidOperationException
                or SmrRejectedException { Reason: SmrRejection.NotSerializable or SmrRejection.NotHandled or SmrRejection.NotYetHandled };
            End(isRefusal ? Verdict.Refused : Verdict.Stopped, $"{thrown.GetType().Name}: {thrown.Message}");
        }
    }

    public void Start(SimulatedNode node)
    {
        var smr = Smr.Get(node.System);
        _entrances[node.Name] = isActor ? smr.Start(Name, model.Actor) : smr.StartAggregates(Name, model.Aggregate);
    }

    /// <summary>Waits until a node's replica knows a leader.</summary>
    public void AwaitLeader(SimulatedWorld world, string node) => Await(world, node, static status => status.Leader is not null);

    /// <summary>Makes a node's replica the leader.</summary>
    public void Lead(SimulatedWorld world, string node) => Await(world, node, status => status.Leader == node
        || world.RunUntil(GroupOn(world, node)!.TransferLeadership(node), Patience).IsDone);

    /// <summary>Sends the next command through a node, and checks its reply.</summary>
    public void Send(SimulatedWorld world, string node)
    {
        var command = model.CreateCommand(++_steps, world[node].System);
        var reply = Ask(world, node, command);
        _expected = model.ApplyTo(_expected, command);
        Compare("the reply", model.TextOfReply(reply));
    }

    /// <summary>Takes a snapshot on a node. The script continues after a refusal: the log must still give the right state.</summary>
    public void TakeSnapshot(SimulatedWorld world, string node)
    {
        var taken = world.RunUntil(GroupOn(world, node)!.TakeSnapshot(), Patience);
        var status = world.RunUntil(GroupOn(world, node)!.Status(), Patience);
        if (!taken.IsDone || status.SerializationLoss is not null)
            Record(Verdict.Refused, $"no snapshot: {status.SerializationLoss ?? status.SnapshotFault ?? taken.ToString()}");
    }

    /// <summary>Checks the state of a node's own replica.</summary>
    public void Check(SimulatedWorld world, string node)
    {
        AwaitLeader(world, node);
        if (!_hasEnded)
            Compare($"the state of {node}", (string)Ask(world, node, new SmrQuery(new Describe(), ReadConsistency.Local)));
    }

    private void Await(SimulatedWorld world, string node, Func<GroupStatus, bool> condition)
    {
        for (var deadline = world.Now + Patience; world.Now < deadline; world.RunFor(Interval))
        {
            // A region that is refused starts no shard, and its group 0 has the fault.
            var own = GroupOn(world, node);
            if ((own ?? ClientOf(world[node], $"{Name}.0", isActor: true)) is not { } group)
                continue;
            var status = world.RunUntil(group.Status(), Patience);
            if (status.FaultKind != ReplicaFault.None)
            {
                End(_steps == 0 ? Verdict.Refused : Verdict.Stopped, $"{node} has the fault {status.FaultKind}: {status.Fault}");
                return;
            }

            if (own is not null && condition(status))
                return;
        }

        End(Verdict.Stopped, $"{node} has waited for the leader for {Patience}.");
    }

    private SmrClient? GroupOn(SimulatedWorld world, string node) => ClientOf(world[node], Name, isActor);

    private object Ask(SimulatedWorld world, string node, object message)
    {
        var answer = world.RunUntil(_entrances[node].Ask<object>(isActor ? message : new ShardingEnvelope("one", message)), Patience);
        return answer is Status.Failure failure ? throw failure.Cause : answer;
    }

    private void Compare(string what, string seen)
    {
        if (model.TextOf(_expected) is var right && right != seen)
            End(Verdict.Wrong, $"{what} is [{seen}], but must be [{right}].");
    }

    private void End(Verdict verdict, string finding)
    {
        Record(verdict, finding);
        _hasEnded = true;
    }

    private void Record(Verdict verdict, string finding)
    {
        if (verdict > Verdict)
            (Verdict, Finding) = (verdict, $"After command {_steps}: {finding}");
    }
}
