using System.Collections.Immutable;
using Akka.Smr.Storage.Slots;
using Akka.Smr.Storage.Slots.Failover;

namespace Akka.Smr.Explorers.Slots.Failover;

/// <summary>
/// One random schedule of a region's nodes, without clocks, on the product's rules for failovers. It has up to three failovers, unknown
/// outcomes, takeovers from running holders, repairs and reads. The cluster removes only nodes that have ended. Either a minority of the
/// nodes ends, and every former primary stays writable, or any nodes end, and each former primary stops.
/// </summary>
internal sealed class FailoverModel
{
    private const int Steps = 1000;
    private const int Replicas = 3;

    private readonly Random _random;
    private readonly FailoverMistake _mistake;
    private readonly List<ModelServer> _servers;
    private readonly List<ModelNode> _nodes;
    private readonly HashSet<string> _cluster;
    private readonly ModelRaft[] _shards;
    private readonly int _size;
    private readonly bool _mayMostEnd;

    // Each schedule draws how often its faults occur, so that some have much of one and none of the others.
    private readonly (Action Step, int Weight)[] _faults;
    private readonly bool _mayDisplace;
    private int _ended;
    private bool _isGuaranteed = true;

    public FailoverModel(int seed, FailoverMistake mistake)
    {
        _random = new Random(seed);
        _mistake = mistake;
        _size = seed % 5 == 0 ? 5 : 3;
        _mayMostEnd = _random.Next(3) == 0;
        _mayDisplace = _random.Next(3) > 0;
        ImmutableArray<SlotRows> slots = [.. Enumerable.Range(1, _size).Select(FirstRows)];
        _servers = [new ModelServer(timeline: 1, lastTimeline: 2 + _random.Next(3), [(new FailoverRecord(Timeline: 1), slots)])];
        _nodes = [.. Enumerable.Range(1, _size + 2).Select(number => new ModelNode(number, Primary.View, mistake) { Server = Primary })];
        foreach (var slot in Primary.View.Slots)
            _nodes[slot.Slot - 1].Holder = new ModelHolder(slot.Slot, slot.Claim!, Primary.View, mistake);
        _cluster = [.. _nodes.Select(static node => node.Address)];
        _shards = [new(0, [1, 2, 3], _random, mistake), new(1, [_size - 2, _size - 1, _size], _random, mistake)];
        Action[] faults = [End, Evict, Pause, Suspend, ReachAnyServer, Reload, Reload];
        _faults = [(FailOver, 3), (Remove, 20), (ReachPrimary, 40), .. faults.Select(fault => (fault, _random.Next(3) * _random.Next(8)))];
    }

    /// <summary>The kinds of outcome that this schedule has reached.</summary>
    public HashSet<string> Outcomes { get; } = [];

    private ModelServer Primary => _servers[^1];

    private int Needed =>
        _mistake == FailoverMistake.RegionCountsOnlyMajorityOfSlots ? (_size / 2) + 1 : FailoverRules.NeededOf(_size, Replicas);

    private ModelNode AnyNode => _nodes[_random.Next(_nodes.Count)];

    /// <summary>
    /// Throws at a violation. It ends early when a decision gives up commands, as the rules allow if most holders have ended.
    /// </summary>
    public FailoverModel Run()
    {
        for (var step = 0; step < Steps && !Outcomes.Overlaps(["restart", "recovery"]); step++)
        {
            var choice = _random.Next(1000);
            if (Array.Find(_faults, fault => (choice -= fault.Weight) < 0).Step is { } fault)
                fault();
            else if (AnyNode is { IsAlive: true, IsPaused: false, IsCutOff: false } node)
                Act(node);
        }

        Note("repair", _shards.Any(static shard => shard.Repairs > 0));
        Note("start after a notice", _nodes.Exists(static node => node.HasReliedOnNotice));
        Note("read", _shards.Any(static shard => shard.Reads > 0));
        Note("commands after two failovers", Primary.Record.Decisions > 1 && _shards.All(static shard => shard.Committed > 0));
        return this;
    }

    private static SlotRows FirstRows(int slot) => new(
        new SlotView(slot, new SlotClaim(1, $"member-{slot}", $"node-{slot}", slot) { HasWriter = true }), StoredClaim.Positions, []);

    private static void Require(bool holds, string property, string otherwise)
    {
        if (!holds)
            throw new SafetyViolationException(property, otherwise);
    }

    private void Act(ModelNode node)
    {
        switch (_random.Next(12))
        {
            case < 2:
                node.Survey(_cluster, _nodes);
                break;
            case 2:
                node.Renew();
                break;
            case 3:
                node.Holder?.Settle(node.Server, losesReply: _random.Next(5) == 0);
                break;
            case 4:
                var before = node.Server.Record;
                if (node.Decide(Needed, _cluster) && node.Server.Record.Decisions > before.Decisions && node.Server == Primary)
                    Judge(before);
                break;
            case 5:
                var mayDisplace = _mayDisplace && _random.Next(20) == 0;
                if (node.Claim(1 + _random.Next(_size), _cluster, mayDisplace) && node.View.IsDecided)
                    _isGuaranteed = false;
                break;
            default:
                var shard = _shards[_random.Next(2)];
                shard.Step(node, _nodes.FindAll(peer => peer is { IsAlive: true, IsPaused: false } && _random.Next(4) > 0));
                break;
        }
    }

    private void Judge(FailoverRecord before)
    {
        var record = Primary.Record;
        var kept = Enumerable.Range(1, _size).Where(slot => record.StandingOf(slot) == before.StandingOf(slot).Kept).ToList();
        var isRestart = record.Restarts > before.Restarts;
        Note("restart", isRestart);
        Note("recovery", !isRestart && kept.Count <= _size / 2);
        Note("late slot", record.Slots.Any(static slot => slot.IsPending));
        Note("omitted slot", record.Slots.Any(static slot => slot.IsOmitted));
        Note("rewrite", kept.Exists(slot => Primary[slot].RewrittenOn == record.Timeline));
        Require(!_isGuaranteed || (!isRestart && kept.Count > _size / 2), "Guarantee", "Most holders run, and an operator is needed.");
        Require(
            record.MayNeedRecovery || _shards.All(shard => shard.Slots.Count(kept.Contains) > Replicas / 2), "Guarantee",
            "A shard has no majority, and the status does not say so.");
        if (!isRestart)
            return;
        var running = _nodes.FindAll(static node => node.IsAlive);
        Require(running.TrueForAll(node => node.View.Timeline == record.Timeline), "OneHistory", "A node is on the former primary.");
        Require(
            !running.Exists(static node => node.Erased is not null || node.Holder is { IsShort: true }), "KnownLoss",
            "The group continues from a state that a running node knows to be short.");

        // Each kept slot must be as the standby had it, or each must have been complete.
        var isRewritten = kept.Exists(slot => Primary[slot].RewrittenOn > before.Timeline && !before.StandingOf(slot).IsPending);
        Require(
            !isRewritten || kept.TrueForAll(slot => Primary[slot].View.Report!.CompleteOn > 0), "EarlierState",
            "The group continues from a state that has never existed.");
    }

    private void Note(string outcome, bool hasOccurred)
    {
        if (hasOccurred)
            Outcomes.Add(outcome);
    }

    private void FailOver()
    {
        if (!Primary.HasStandby)
            return;

        // The standby may have missed the last promotion. If it is ahead of that one, it may have a batch that its writer has given up.
        var source = _servers.Count > 1 && _random.Next(3) == 0 ? _servers[^2] : Primary;
        var lag = _random.Next(Math.Min(source.Commits, _random.Next(3) switch { 0 => 3, 1 => 20, _ => int.MaxValue }));
        var isAhead = source != Primary && source.Commits - lag > Primary.Inherited;
        Note("standby ahead of a promotion", isAhead);
        _isGuaranteed &= !isAhead;
        _servers.Add(source.Promote(source.Commits - lag, Primary.Timeline + 1));
        foreach (var node in _nodes.FindAll(static node => node.IsAlive))
        {
            node.Server = _mayMostEnd || _random.Next(2) == 0 ? Primary : node.Server;
            node.IsCutOff = _random.Next(8) == 0;
            if (_mayMostEnd && _random.Next(3) == 0)
                Restart(node);
        }
    }

    /// <summary>A new process starts at the same address.</summary>
    private void Restart(ModelNode node)
    {
        _nodes[_nodes.IndexOf(node)] = node.Restart();
        _isGuaranteed = false;
    }

    private void End()
    {
        var node = AnyNode;
        if (!node.IsAlive || (_ended > 0 && !_mayMostEnd))
            return;
        if (_random.Next(3) == 0)
            node.Renew(releases: true);
        node.IsAlive = false;
        _isGuaranteed &= ++_ended == 1;
    }

    private void Remove()
    {
        if (AnyNode is { IsAlive: false } node)
            _cluster.Remove(node.Address);
    }

    private void Evict()
    {
        AnyNode.Holder?.Forget();
        _isGuaranteed = false;
    }

    private void Pause()
    {
        var node = AnyNode;
        node.IsCutOff = false;
        node.IsPaused = !node.IsPaused && _random.Next(2) == 0;
    }

    /// <summary>A holder loses the database, and a spare finds its slot expired.</summary>
    private void Suspend()
    {
        var spare = _nodes.Find(static node => node is { IsAlive: true, IsPaused: false, Holder: null });
        if (AnyNode is not { Holder.Slot: var slot } node || spare is null)
            return;
        node.IsCutOff = true;
        spare.Survey(_cluster, _nodes);
        if (spare.Claim(slot, _cluster, mayDisplace: true) && spare.View.IsDecided)
            _isGuaranteed = false;
    }

    private void Reload() => AnyNode.Holder?.Replicas.Clear();

    private void ReachPrimary() => AnyNode.Server = Primary;

    private void ReachAnyServer() => AnyNode.Server = _mayMostEnd ? Primary : _servers[_random.Next(_servers.Count)];
}
