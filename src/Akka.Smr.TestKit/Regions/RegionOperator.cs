using Akka.Smr.Model.Health;
using Akka.Smr.TestKit.Clusters;

namespace Akka.Smr.TestKit.Regions;

/// <summary>Acts as the operator of regions: starts them, splits and merges their shards, and watches them replace a lost disk.</summary>
internal sealed class RegionOperator(SimulatedWorld world, Timeline timeline, RegionReleases releases) : NodeOperator(world, timeline)
{
    private const int MaxShards = 4;

    // A rollout restarts a node sooner.
    private static readonly TimeSpan DowntimeAfterLeaving = TimeSpan.FromSeconds(2);

    private TimeSpan _nextLoss;

    /// <summary>The node that has lost its disk, and is not yet a full member of all its groups again; null for none.</summary>
    public string? Lost { get; private set; }

    public override bool MayLoseDisk => World.Nodes.Count > 2 && Lost is null && World.Now >= _nextLoss;

    private SeededRandom Random => field ??= World.RandomOf("operator");

    public override IReadOnlyList<string>? GroupsOn(SimulatedNode node)
    {
        if (node.State != NodeState.Running)
            return null;
        var regions = releases.Regions.Select(region => region.GroupsOn(Smr.Get(node.System))).ToList();
        var own = regions.SelectMany(static groups => groups).Where(group => group.Members.Contains(node.Name));
        return regions.Exists(static groups => groups.Count == 0) ? null : [.. own.Select(static group => group.Name)];
    }

    /// <summary>A node with many replicas may take longer to leave than the nemesis waits, and must not stay down.</summary>
    public override void Leave(SimulatedNode node)
    {
        base.Leave(node);
        var process = node.System;
        RestartWhenDown(isDown: false);

        void RestartWhenDown(bool isDown) => World.After(isDown ? DowntimeAfterLeaving : RetryInterval, "operator", () =>
        {
            if (node.System != process)
                return;
            if (isDown)
                Start(node);
            else
                RestartWhenDown(node.State == NodeState.Down);
        });
    }

    public override void LoseDisk(SimulatedNode node)
    {
        Lost = node.Name;
        base.LoseDisk(node);
        AwaitReplacement(new ReadinessProbe(node, this));
    }

    /// <summary>Requests a split or a merge through some node. The request is made once, and may be refused.</summary>
    public void ChangeShards()
    {
        var node = Random.Pick(World.Nodes);
        var region = Random.Pick(releases.Regions);
        if (node.State != NodeState.Running)
            return;
        var smr = Smr.Get(node.System);
        var shards = region.GroupsOn(smr).Where(static group => group.Slices > 0).OrderBy(_ => Random.NextUInt64()).ToList();
        if (shards is [var source, var target, ..] && (shards.Count >= MaxShards || Random.Chance(0.5)))
            NoteIfAccepted(node, region.Merge(smr, source.Number, target.Number), () => OnMerging(source.Name, target.Name));
        else if (shards is [var shard, ..])
            NoteIfAccepted(node, region.Split(smr, shard.Number), () => OnSplitting(shard.Name));
    }

    public void OnSplitting(string shard)
    {
        World.CountFault("split");
        Timeline.Add($"the shard {shard} begins to split");
    }

    public void OnMerging(string shard, string into)
    {
        World.CountFault("merge");
        Timeline.Add($"the shard {shard} begins to merge into {into}");
    }

    protected override void StartProcess(SimulatedNode node)
    {
        var smr = Smr.Get(node.Start());
        MemberAddress[] members = [.. World.Nodes.Select(static one => new MemberAddress(one.Name, SimulatedGroup.AddressOf(one.Name)))];
        foreach (var region in releases.ReleaseOf(node).Regions)
            region.Start(smr, members);
        foreach (var region in releases.ReleaseOf(node).Regions)
            region.StartSubscribers(smr);
    }

    private void NoteIfAccepted(SimulatedNode node, Task<SmrResult<bool>> request, Action note) =>
        new NodeTask(node, request).Then(World, () =>
        {
            if (request is { IsCompletedSuccessfully: true, Result.IsDone: true })
                note();
        });

    /// <summary>The region replaces the member by itself.</summary>
    private void AwaitReplacement(ReadinessProbe probe)
    {
        probe.Poll();
        if (!probe.IsReady || !probe.Statuses.All(IsComplete))
        {
            World.After(RetryInterval, "operator", () => AwaitReplacement(probe));
            return;
        }

        Lost = null;
        _nextLoss = World.Now + DelayAfterLoss;

        static bool IsComplete(GroupStatus status) => status is { IsHealthy: true, IntendedMembers: [], MissingEvents: 0 }
            && status.Members.Any(member => member.Name == status.Node && member.Kind == MemberKinds.Voter);
    }
}
