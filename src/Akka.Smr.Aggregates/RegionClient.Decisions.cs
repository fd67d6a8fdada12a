using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Model.Health;

namespace Akka.Smr.Aggregates;

/// <content>The switch from replicating commands to replicating decisions.</content>
public sealed partial class RegionClient
{
    private const int ShardsAskedAtOnce = 32;

    /// <summary>
    /// Switches a region that version 1.0.0 has created to decisions: from then on, only a shard's leader runs command handlers. The
    /// switch cannot be undone, and is rejected until all members of group 0 are upgraded. Each shard switches shortly afterwards. Command
    /// handlers may change once <see cref="GetDecisions"/> reports that they may. A new region needs no switch.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait, not the command.</param>
    public Task<SmrResult<RegionPlan>> ReplicateDecisions(CancellationToken cancellationToken = default) =>
        Execute(new EnableDecisions(OnlyIfNew: false), cancellationToken);

    /// <summary>Asks every member of every shard whether a deployment may change command handlers.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task<RegionDecisions> GetDecisions(CancellationToken cancellationToken = default)
    {
        var result = await Plan(cancellationToken).ConfigureAwait(false);
        if (result is not { IsDone: true, Value: { } plan })
            return new RegionDecisions(IsSwitched: false, [$"The plan of the region could not be read: {result.Detail}"]);
        if (!plan.ReplicatesDecisions)
            return new RegionDecisions(IsSwitched: false, ["The region has not been switched to decisions."]);

        List<string> warnings = [];
        foreach (var shards in plan.Groups.Where(static group => group.Number > 0).Chunk(ShardsAskedAtOnce))
        {
            var asked = shards.SelectMany(shard => shard.Members.Select(plan.Find).OfType<RegionNode>().Select(
                node => WarningOf(plan, shard, node, cancellationToken)));
            warnings.AddRange((await Task.WhenAll(asked).ConfigureAwait(false)).OfType<string>());
        }

        return new RegionDecisions(IsSwitched: true, warnings);
    }

    private async Task<string?> WarningOf(RegionPlan plan, RegionGroup shard, RegionNode node, CancellationToken cancellationToken)
    {
        var groups = RegionExtension.Of(_smr.System).GroupsOf(_region);
        groups.Proxy(shard.Number, plan.AddressesOf(shard));
        string? warning;
        try
        {
            var status = await _smr.Client(groups.NameOf(shard.Number))
                .StatusOf(new GroupMember(node.Name, node.Address, MemberKinds.Voter), cancellationToken).ConfigureAwait(false);
            warning = status.HandlerChangeWarning ?? (status.ReplicatesDecisions ? null : "It has not reached the switch to decisions.");
        }
        catch (SmrRejectedException failure)
        {
            warning = $"It did not report its status: {failure.Message}";
        }

        return warning is null ? null : $"Shard {shard.Number} on {node.Name}: {warning}";
    }
}
