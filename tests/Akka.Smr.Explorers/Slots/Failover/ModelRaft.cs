using System.Collections.Immutable;

namespace Akka.Smr.Explorers.Slots.Failover;

/// <summary>
/// One Raft group on some of the slots. Each election, append or read reaches any subset of the nodes at once. A member with a new storage
/// id counts only after a leader has given it the log.
/// </summary>
/// <param name="shard">The group's number.</param>
/// <param name="slots">The slots of its members.</param>
/// <param name="random">The choices.</param>
/// <param name="mistake">The planted mistake.</param>
internal sealed class ModelRaft(int shard, int[] slots, Random random, FailoverMistake mistake)
{
    private const int IdsPerLoss = 1000;

    private readonly Dictionary<int, long> _voters = slots.ToDictionary(static slot => slot, static _ => 1L);
    private readonly Dictionary<(int Slot, long Id), int> _acknowledged = [];
    private readonly Dictionary<int, ModelHolder> _leaders = [];
    private ImmutableList<int> _committed = [];
    private int _lastId = 1;

    public IReadOnlyList<int> Slots => slots;

    public int Committed => _committed.Count;

    public int Repairs { get; private set; }

    public int Reads { get; private set; }

    private int Majority => (slots.Length / 2) + 1;

    /// <summary>Lets a node load its replica, campaign, append or read.</summary>
    public void Step(ModelNode node, List<ModelNode> reachable)
    {
        if (node.Holder is not { } holder || !slots.Contains(holder.Slot) || !node.IsWitnessed)
            return;
        if (!holder.Replicas.TryGetValue(shard, out var own))
        {
            Load(node, holder);
            return;
        }

        var peers = reachable.FindAll(peer => peer.Holder is { } other && other.Slot != holder.Slot && other.Replicas.ContainsKey(shard));
        if (_leaders.GetValueOrDefault(own.Term) != holder || random.Next(30) == 0)
            Campaign(node, own, peers);
        else if (random.Next(2) == 0)
            Append(node, own, peers);
        else
            Read(node, own, peers);
    }

    private static bool IsUpToDate(ReplicaRow candidate, ReplicaRow voter) =>
        (candidate.Log.LastOrDefault(), candidate.Log.Count).CompareTo((voter.Log.LastOrDefault(), voter.Log.Count)) >= 0;

    private void Load(ModelNode node, ModelHolder holder)
    {
        if (!holder.MayLoad(node.Server))
            return;
        node.HasRun = true;
        var stored = node.Server[holder.Slot].Replicas.GetValueOrDefault(shard) ?? new ReplicaRow(shard, Id: 1, 0, 0, []);
        var losses = holder.Terms!.Value.Losses;
        if (stored.Id / IdsPerLoss >= losses || mistake == FailoverMistake.LostMemberKeepsStorageId)
            holder.Replicas[shard] = stored;
        else
            holder.Write(node.Server, new ReplicaRow(shard, (losses * IdsPerLoss) + ++_lastId, 0, 0, []), losesReply: false);
    }

    private void Campaign(ModelNode node, ReplicaRow own, List<ModelNode> peers)
    {
        var term = own.Term + 1;
        if (!IsVoter(node) || random.Next(4) > 0 || !Write(node, own with { Term = term }))
            return;
        var votes = peers.FindAll(peer => IsVoter(peer) && ReplicaOf(peer) is var voter && voter.Term < term && IsUpToDate(own, voter)
            && Write(peer, voter with { Term = term }));
        if (CountSlots(votes) + 1 < Majority)
            return;
        if (!_leaders.TryAdd(term, node.Holder!))
            throw new SafetyViolationException("ElectionSafety", $"Term {term} of shard {shard} has two leaders.");
        RequireCommitted(own, "LeaderCompleteness");
    }

    private void Append(ModelNode node, ReplicaRow own, List<ModelNode> peers)
    {
        var log = own.Log.Add(own.Term);
        if (!IsVoter(node) || !Write(node, own with { Log = log }))
            return;
        var copies = peers.FindAll(
            peer => ReplicaOf(peer).Term <= own.Term && Write(peer, ReplicaOf(peer) with { Term = own.Term, Log = log }));
        if (CountSlots(copies.FindAll(IsVoter)) + 1 < Majority)
            return;
        RequireCommitted(ReplicaOf(node), "StateMachineSafety");
        _committed = log;
        if (copies.Find(peer => ReplicaOf(peer).Id > _voters[peer.Holder!.Slot]) is not { } repaired)
            return;
        _voters[repaired.Holder!.Slot] = ReplicaOf(repaired).Id;
        Repairs++;
    }

    /// <summary>A member that has seen the reader's claims answers without a check.</summary>
    private void Read(ModelNode node, ReplicaRow own, List<ModelNode> peers)
    {
        if (!IsVoter(node) || !node.Holder!.Check(node.Server))
            return;
        var answers = peers.FindAll(peer => IsVoter(peer) && ReplicaOf(peer).Term <= own.Term
            && (peer.Holder!.Fingerprint == node.Holder.Checked || peer.Holder.Check(peer.Server)));
        if (CountSlots(answers) + 1 < Majority)
            return;
        answers.Append(node).ToList().ForEach(RequireMemory);
        RequireCommitted(own, "Linearizability");
        Reads++;
    }

    private static int CountSlots(List<ModelNode> nodes) => nodes.DistinctBy(static node => node.Holder!.Slot).Count();

    private ReplicaRow ReplicaOf(ModelNode node) => node.Holder!.Replicas[shard];

    private bool IsVoter(ModelNode node) => _voters[node.Holder!.Slot] == ReplicaOf(node).Id;

    private bool Write(ModelNode node, ReplicaRow row)
    {
        var writes = row.Writes + 1;
        var key = (node.Holder!.Slot, row.Id);
        if (!node.Holder.Write(node.Server, row with { Writes = writes }, losesReply: random.Next(20) == 0))
            return false;
        if (writes <= _acknowledged.GetValueOrDefault(key))
            throw new SafetyViolationException("Durability", $"{node.Address} has forgotten a write of slot {key.Slot} in shard {shard}.");
        _acknowledged[key] = writes;
        return true;
    }

    private void RequireMemory(ModelNode node)
    {
        if (ReplicaOf(node).Writes < _acknowledged.GetValueOrDefault((node.Holder!.Slot, ReplicaOf(node).Id)))
            throw new SafetyViolationException("Linearizability", $"{node.Address} confirms a read without knowing its member's votes.");
    }

    private void RequireCommitted(ReplicaRow leader, string property)
    {
        if (!leader.Log.Take(_committed.Count).SequenceEqual(_committed))
            throw new SafetyViolationException(property, $"The leader of term {leader.Term} in shard {shard} lacks a committed entry.");
    }
}
