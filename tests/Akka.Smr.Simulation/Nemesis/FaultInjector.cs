using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Simulation.World;

namespace Akka.Smr.Simulation.Nemesis;

/// <summary>Executes the actions of a schedule and reverts temporary faults.</summary>
internal sealed class FaultInjector(SimulatedGroup group)
{
    private const int StraysPerMille = 100;

    private readonly List<DeferredAction> _deferred = [];
    private readonly MembershipChanges _changes = new(group);
    private CompoundFaults CompoundFaults => field ??= new CompoundFaults(group, this);

    /// <summary>Starts an action.</summary>
    public void Start(in SimulatorAction act)
    {
        var random = new SplitMixRandom(act.Salt);
        switch (act.Kind)
        {
            case SimulatorActionKind.Operate:
                group.StartOperation(act.Target, random);
                return;
            case SimulatorActionKind.SleepClient:
                group.Clients[act.Target].Sleep(group.Now + act.Duration);
                return;
            case SimulatorActionKind.CrashAll:
                group.Coverage.Count(CoveragePoint.AllCrashed);
                foreach (var node in group.Nodes)
                    Kill(node, random.Between(10 * SimulationParameters.Ms, act.Duration));
                return;
            case SimulatorActionKind.Noise:
                AddNoise(act.Duration, random.Below(200), random.Below(100));
                return;
            case SimulatorActionKind.Strays:
                group.Network.StrayPerMille += StraysPerMille;
                Later(act.Duration, () => group.Network.StrayPerMille -= StraysPerMille);
                return;
            default:
                if (act.Target != SimulatorAction.Leader)
                    StartOnNode(act, group.Nodes[act.Target], random);
                else if (group.FindLeader() is { } leader)
                    StartOnNode(act, leader, random);
                return;
        }
    }

    /// <summary>Reverts all active faults.</summary>
    public void StopAll()
    {
        // A deferred action may add further deferred actions.
        for (var i = 0; i < _deferred.Count; i++)
            _deferred[i].Run();
        _deferred.Clear();
    }

    private void StartOnNode(in SimulatorAction act, SimulatedNode node, SplitMixRandom random)
    {
        switch (act.Kind)
        {
            case SimulatorActionKind.Crash:
                Kill(node, act.Duration);
                break;
            case SimulatorActionKind.Wipe:
                if (!_changes.MayLose(node))
                    break;
                group.Coverage.Count(CoveragePoint.DiskWiped);
                node.Wipe(group.NewDisk(node));
                Later(act.Duration, () => group.EnsureStarted(node));
                break;
            case SimulatorActionKind.Corrupt:
                Corrupt(node, act.Duration);
                break;
            case SimulatorActionKind.Pause:
                group.Coverage.Count(CoveragePoint.Paused);
                node.Pause();
                Later(act.Duration, node.Resume);
                break;
            case SimulatorActionKind.Isolate:
                CutLinks(act.Duration, (from, to) => from == node.Number || to == node.Number);
                break;
            case SimulatorActionKind.CutOneWay:
                var deaf = random.Below(group.Nodes.Count);
                group.Coverage.Count(CoveragePoint.LinkCutOneWay);
                CutLinks(act.Duration, (from, to) => from == node.Number && to == deaf);
                break;
            case SimulatorActionKind.Partition:
                var side = random.Next();
                group.Coverage.Count(CoveragePoint.Partitioned);
                CutLinks(act.Duration, (from, to) => ((side >> from) & 1) != ((side >> to) & 1));
                break;
            case SimulatorActionKind.Bridge:
                var half = random.Next();
                group.Coverage.Count(CoveragePoint.Bridged);
                CutLinks(
                    act.Duration, (from, to) => from != node.Number && to != node.Number && ((half >> from) & 1) != ((half >> to) & 1));
                break;
            case SimulatorActionKind.Slow:
                SlowNode(node, act.Duration, random.Between(20 * SimulationParameters.Ms, 300 * SimulationParameters.Ms));
                break;
            case SimulatorActionKind.StallDisk:
                StallDisk(node, act.Duration);
                break;
            case SimulatorActionKind.FailWrite:
                node.Disk.NextWrite = random.Happens(500) ? WriteFault.Fails : WriteFault.FailsButLands;
                break;
            case SimulatorActionKind.Drift:
                group.Coverage.Count(CoveragePoint.ClockDrifted);
                node.Drift(group.Parameters.Lease is null
                    ? random.Between(500_000, 2_000_000)
                    : random.Between(NodeClock.Slowest, NodeClock.Fastest));
                Later(act.Duration, () => node.Drift(group.Parameters.RateOf(node.Number)));
                break;
            case SimulatorActionKind.Relay:
                CompoundFaults.ChangeLeaderDuringSnapshot(act.Duration, random);
                break;
            case SimulatorActionKind.Strand:
                CompoundFaults.StrandLeader(act.Duration, random);
                break;
            case SimulatorActionKind.Ballots:
                group.Coverage.Count(CoveragePoint.BallotsLate);
                Kill(group.FindLeader() ?? node, act.Duration);
                group.Network.LateBallots++;
                Later(act.Duration, () => group.Network.LateBallots--);
                break;
            case SimulatorActionKind.Usurp:
                CompoundFaults.CampaignAfterRestarts(act.Duration, random);
                break;
            case SimulatorActionKind.Hint:
                SendHint(node, random.Below(group.Nodes.Count), (PeerHintKind)random.Below(3));
                break;
            case SimulatorActionKind.Change:
                _changes.RequestChange(random);

                // A second change is requested concurrently.
                if (random.Happens(400))
                {
                    group.Coverage.Count(CoveragePoint.ChangesAskedForAtOnce);
                    _changes.RequestChange(random);
                }

                break;
            case SimulatorActionKind.Transfer:
                var target = random.Happens(250) ? MemberId.None : new MemberId(random.Below(group.Nodes.Count) + 1);
                group.FindLeader()?.RequestTransfer(target);
                break;
            default:
                throw new InvalidOperationException($"Nobody knows how to do {act.Kind}.");
        }
    }

    /// <summary>A process dies, and starts again later.</summary>
    public void Kill(SimulatedNode node, long downtime)
    {
        if (!node.IsUp)
            return;
        group.Coverage.Count(CoveragePoint.Crashed);
        node.Crash();
        Later(downtime, () => group.EnsureStarted(node));

        // A dead process closes its connections, which reachable peers may notice.
        foreach (var other in group.Nodes)
        {
            if (other != node && other.IsUp && group.Network.IsOpen(node.Number, other.Number) && (downtime & 1) == 0)
                SendHint(other, node.Number, PeerHintKind.Lost);
        }
    }

    private void Corrupt(SimulatedNode node, long downtime)
    {
        if (node.Disk.LastRecord == 0 || !_changes.MayLose(node))
            return;
        Kill(node, downtime);
        group.Coverage.Count(node.Disk.Floor == default ? CoveragePoint.LogDiscarded : CoveragePoint.LogDiscardedDuringRepair);
        var record = node.Disk.DiscardLog(group.Founding);
        group.Recorder?.Discarded(node.Disk.Identity, record);
    }

    private void SendHint(SimulatedNode node, int peer, PeerHintKind kind)
    {
        group.Coverage.Count(CoveragePoint.PeerHinted);
        group.Events.Add(
            new SimulationEvent(group.Now + (5 * SimulationParameters.Ms), SimulationEventKind.Hint, node.Number, 0,
                ((peer + 1L) << 2) | (long)kind, null));
    }

    private void AddNoise(long duration, int loss, int doubles)
    {
        group.Network.LossPerMille += loss;
        group.Network.DoublePerMille += doubles;
        Later(duration, () =>
        {
            group.Network.LossPerMille -= loss;
            group.Network.DoublePerMille -= doubles;
        });
    }

    /// <summary>A link is slower for a while.</summary>
    public void SlowLink(int from, int to, long by, long duration)
    {
        group.Network.Slow(from, to, by);
        Later(duration, () => group.Network.Slow(from, to, -by));
    }

    private void SlowNode(SimulatedNode node, long duration, long by)
    {
        for (var to = 0; to < group.Nodes.Count; to++)
            SlowLink(node.Number, to, by, duration);
    }

    private void StallDisk(SimulatedNode node, long duration)
    {
        var disk = node.Disk;
        if (disk.IsStalled)
            return;
        disk.IsStalled = true;
        Later(duration, () =>
        {
            // The process may have died in the meantime, and the disk may have been replaced.
            disk.IsStalled = false;
            if (node.Disk == disk)
                node.OnEvent(new SimulationEvent(group.Now, SimulationEventKind.StallEnded, node.Number, 0, 0, null));
        });
    }

    /// <summary>Cuts all matching links now and restores them later.</summary>
    public void CutLinks(long duration, Func<int, int, bool> which)
    {
        Cut(1);
        Later(duration, () => Cut(-1));

        void Cut(int by)
        {
            for (var from = 0; from < group.Nodes.Count; from++)
            {
                for (var to = 0; to < group.Nodes.Count; to++)
                {
                    if (from != to && which(from, to))
                        group.Network.Cut(from, to, by);
                }
            }
        }
    }

    /// <summary>Runs an action after a delay, or when all faults are healed.</summary>
    public void Later(long after, Action what)
    {
        var ending = new DeferredAction(what);
        _deferred.Add(ending);
        group.Events.Add(new SimulationEvent(group.Now + after, SimulationEventKind.ActEnds, 0, 0, 0, ending));
    }
}

/// <summary>The end of a temporary fault. Runs once: when it is due, or when all faults are healed.</summary>
internal sealed class DeferredAction(Action what)
{
    private bool _isOver;

    /// <summary>Runs the action unless it has already run.</summary>
    public void Run()
    {
        if (_isOver)
            return;
        _isOver = true;
        what();
    }
}
