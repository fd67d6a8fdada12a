using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Simulation.Checkers;
using Akka.Smr.Simulation.Clients;
using Akka.Smr.Simulation.Linearizability;
using Akka.Smr.Simulation.Nemesis;
using Akka.Smr.Simulation.Specification;

namespace Akka.Smr.Simulation.World;

/// <summary>
/// The simulation of one seed: nodes, network, clients, a fault injector and a safety monitor, all driven by one event queue. It uses no
/// other source of time or randomness.
/// </summary>
internal sealed class SimulatedGroup
{
    private const long MaxSteps = 400_000;

    private readonly List<SimulatorAction> _acts;
    private readonly FaultInjector _faultInjector;
    private readonly ulong[] _lastSeen;
    private long _waiters;
    private long _events;
    private int _disks;

    /// <summary>Bootstraps the group and schedules the actions.</summary>
    public SimulatedGroup(SimulationParameters parameters, IEnumerable<SimulatorAction> acts, EventRecorder? recorder = null)
    {
        Parameters = parameters;
        Recorder = recorder;
        var random = new SplitMixRandom(parameters.Seed).Fork(3);
        Id = new GroupId(new Guid((int)parameters.Seed, 1, 2, [3, 4, 5, 6, 7, 8, 9, 10]), 1);
        Network = new SimulatedNetwork(parameters.Nodes, parameters, Events, random.Fork(4));
        Monitor = new SafetyMonitor(parameters, Coverage) { Nodes = Nodes };
        _lastSeen = new ulong[parameters.Keys];

        var founding = Founding = BootstrapSnapshot(parameters);
        recorder?.Founded(founding.Configuration);
        for (var number = 0; number < parameters.Nodes; number++)
        {
            var kind = number == parameters.Witness ? MemberKind.Witness : MemberKind.Full;
            var disk = new SimulatedDisk(_disks++, new MemberId(number + 1), kind, number < parameters.InitialMembers ? founding : null);
            Nodes.Add(new SimulatedNode(number, this, disk, random.Fork(100 + (ulong)number)));
        }

        for (var number = 0; number < parameters.Clients; number++)
            Clients.Add(new SimulatedClient(number, this, random.Fork(200 + (ulong)number)));
        _faultInjector = new FaultInjector(this);
        _acts = [.. acts];
        for (var i = 0; i < _acts.Count; i++)
            Events.Add(new SimulationEvent(_acts[i].At, SimulationEventKind.Act, i, 0, 0, null));
    }

    /// <summary>The parameters generated from the seed.</summary>
    public SimulationParameters Parameters { get; }

    /// <summary>The group's id.</summary>
    public GroupId Id { get; }

    /// <summary>The pending events.</summary>
    public SimulationEventQueue Events { get; } = new();

    /// <summary>True time, which no node knows.</summary>
    public long Now { get; private set; }

    /// <summary>The network.</summary>
    public SimulatedNetwork Network { get; }

    /// <summary>The nodes.</summary>
    public List<SimulatedNode> Nodes { get; } = [];

    /// <summary>The clients.</summary>
    public List<SimulatedClient> Clients { get; } = [];

    /// <summary>The safety monitor.</summary>
    public SafetyMonitor Monitor { get; }

    /// <summary>Whether the nodes report to the safety monitor. The liveness phase depends on it.</summary>
    public bool IsMonitored { get; init; } = true;

    /// <summary>Records the events of the specification, if set.</summary>
    public EventRecorder? Recorder { get; }

    /// <summary>The initial snapshot.</summary>
    public SnapshotMeta Founding { get; }

    /// <summary>The situations covered so far.</summary>
    public Coverage Coverage { get; } = new();

    /// <summary>All operations that clients were to do.</summary>
    public List<Operation> History { get; } = [];

    /// <summary>Steps of replicas so far.</summary>
    public long Steps { get; set; }

    /// <summary>Records every step, if set.</summary>
    public StepTrace? Trace { get; init; }

    /// <summary>True once the fault phase has ended.</summary>
    public bool IsHealed { get; private set; }

    /// <summary>The number of overlapping periods in which no messages pass between clients and nodes.</summary>
    public int Silences { get; set; }

    /// <summary>Returns the next number in the total order of client invocations and responses.</summary>
    public long NextEvent() => ++_events;

    /// <summary>Returns a new waiter id.</summary>
    public long NextWaiter() => ++_waiters;

    /// <summary>Processes all events that are due up to the given time.</summary>
    public void RunUntil(long until)
    {
        if (Now == 0)
            Nodes.ForEach(EnsureStarted);
        while (Events.NextAt <= until)
        {
            var simulationEvent = Events.Dequeue();
            Now = simulationEvent.At;
            Dispatch(simulationEvent);
            if (Steps > MaxSteps)
                throw new RuleViolationException("Runaway", $"{Steps} steps were taken");
        }

        Now = until;
    }

    /// <summary>Returns the node with the highest term among those that consider themselves leader.</summary>
    public SimulatedNode? FindLeader()
    {
        SimulatedNode? leader = null;
        foreach (var node in Nodes)
        {
            if (node.IsUp && node.Role == Raft.RoleKind.Leader && (leader is null || node.Term > leader.Term))
                leader = node;
        }

        return leader;
    }

    /// <summary>An empty disk for a node whose own was lost.</summary>
    public SimulatedDisk NewDisk(SimulatedNode node) => new(_disks++, node.Disk.Identity.Member, node.Disk.Kind, null);

    /// <summary>Whether there are numbers left for new disks: the checkers' masks have 64 bits.</summary>
    public bool HasDisksLeft => _disks < 64;

    /// <summary>Starts a node unless it runs.</summary>
    public void EnsureStarted(SimulatedNode node)
    {
        if (!node.IsUp)
            node.Start();
    }

    /// <summary>Carries a request to a node, late or never.</summary>
    public void Deliver(int node, Attempt attempt, SplitMixRandom random, long later = 0) =>
        Deliver(SimulationEventKind.Request, node, attempt, random, later);

    /// <summary>Carries an answer to its client, late or never.</summary>
    public void Deliver(Answer answer, SplitMixRandom random) =>
        Deliver(SimulationEventKind.Answer, answer.Request.Client, answer, random, 0);

    /// <summary>Gives a client a random operation.</summary>
    public void StartOperation(int client, SplitMixRandom random)
    {
        var mode = random.Below(100) switch
        {
            < 55 => RequestMode.Session,
            < 65 => RequestMode.NoSession,
            < 85 => RequestMode.Read,
            _ => RequestMode.LeaseRead
        };
        var kind = random.Below(100) switch
        {
            < 10 => OperationKind.Get,
            < 30 => OperationKind.Put,
            < 75 => OperationKind.Append,
            _ => OperationKind.CompareAndSet
        };
        var key = random.Below(Parameters.Keys);
        var operation = new Operation
        {
            Id = History.Count + 1,
            Kind = mode is RequestMode.Read or RequestMode.LeaseRead ? OperationKind.Get : kind,
            Key = key,
            Argument = random.Next(),
            Expected = _lastSeen[key],
        };
        History.Add(operation);
        Clients[client].Submit(operation, mode);
    }

    /// <summary>Ends all faults: processes run, disks and links work, and clocks are accurate.</summary>
    public void Heal()
    {
        IsHealed = true;
        _faultInjector.StopAll();
        Events.Drop(SimulationEventKind.Act);
        foreach (var node in Nodes)
        {
            node.Disk.NextWrite = WriteFault.None;
            node.Drift(NodeClock.Accurate);
            EnsureStarted(node);
        }
    }

    /// <summary>Cuts links until the next call of <see cref="Heal"/>.</summary>
    public void Cut(Func<int, int, bool> which) => _faultInjector.CutLinks(long.MaxValue / 4, which);

    private static SnapshotMeta BootstrapSnapshot(SimulationParameters parameters)
    {
        var random = new SplitMixRandom(parameters.Seed).Fork(6);
        var members = new List<Member>();
        for (var number = 0; number < parameters.InitialMembers; number++)
        {
            var identity = new Identity(new MemberId(number + 1), new StorageId(number + 1));
            var kind = number == parameters.Witness ? MemberKind.Witness : MemberKind.Full;
            var priority = parameters.HasPriorities && kind == MemberKind.Full ? (byte)random.Below(3) : (byte)0;
            members.Add(new Member(identity, MemberRole.Voter, kind, priority));
        }

        var id = new GroupId(new Guid((int)parameters.Seed, 1, 2, [3, 4, 5, 6, 7, 8, 9, 10]), 1);
        var founding = Configuration.Create(members, parameters.Lease, null, parameters.AgreesOnSessions ? parameters.Sessions : null);
        return SnapshotMeta.Founding(id, founding.WithCommitQuorum(parameters.CommitQuorum));
    }

    private void Deliver(SimulationEventKind kind, int target, object body, SplitMixRandom random, long later)
    {
        if (IsHealed || (Silences == 0 && !random.Happens(Parameters.ClientLossPerMille)))
            Events.Add(
                new SimulationEvent(
                    Now + later + random.Between(Parameters.MinDelay, 3 * SimulationParameters.Ms), kind, target, 0, 0, body));
    }

    private void Dispatch(in SimulationEvent simulationEvent)
    {
        switch (simulationEvent.Kind)
        {
            case SimulationEventKind.Act:
                _faultInjector.Start(_acts[simulationEvent.Target]);
                break;
            case SimulationEventKind.ActEnds:
                ((DeferredAction)simulationEvent.Body!).Run();
                break;
            case SimulationEventKind.Restart:
                EnsureStarted(Nodes[simulationEvent.Target]);
                break;
            case SimulationEventKind.Answer:
                var answer = (Answer)simulationEvent.Body!;
                if (answer.Kind == AnswerKind.Done && answer.Request.Operation.Kind is OperationKind.Get or OperationKind.Append)
                    _lastSeen[answer.Request.Operation.Key] = answer.Value;
                Clients[simulationEvent.Target].OnAnswer(answer);
                break;
            case SimulationEventKind.ClientWakes:
                Clients[simulationEvent.Target].Pump();
                break;
            case SimulationEventKind.ClientTimer:
                Clients[simulationEvent.Target].OnTimer(
                    (Request)simulationEvent.Body!, simulationEvent.Number, wasRejected: simulationEvent.Incarnation == 1);
                break;
            default:
                Nodes[simulationEvent.Target].OnEvent(simulationEvent);
                break;
        }
    }
}
