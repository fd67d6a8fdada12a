using System.Text.Json.Serialization;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Hosting.Dashboard;

namespace Akka.Smr.Aggregates.Hosting.Endpoints;

/// <summary>The JSON serialization context for the requests and responses of a region's endpoints.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, Converters = [typeof(TextConverter), typeof(NumberConverter)])]
[JsonSerializable(typeof(RegionAdminRequest))]
[JsonSerializable(typeof(RetireRequest))]
[JsonSerializable(typeof(RetiredView))]
[JsonSerializable(typeof(DiscardReplicasRequest))]
[JsonSerializable(typeof(DiscardedView))]
[JsonSerializable(typeof(PlanView))]
[JsonSerializable(typeof(RegionLoad))]
[JsonSerializable(typeof(RegionDecisions))]
[JsonSerializable(typeof(ShardsView))]
[JsonSerializable(typeof(AggregateView))]
[JsonSerializable(typeof(AggregateEventsView))]
[JsonSerializable(typeof(TransactionsView))]
[JsonSerializable(typeof(SetAsideReport))]
[JsonSerializable(typeof(SetAsideRequest))]
[JsonSerializable(typeof(ResolvedView))]
[JsonSerializable(typeof(RebuildRequest))]
[JsonSerializable(typeof(RebuildLine))]
[JsonSerializable(typeof(ProjectionsView))]
[JsonSerializable(typeof(ProjectionActionView))]
[JsonSerializable(typeof(SkipRequest))]
internal sealed partial class RegionJson : JsonSerializerContext;

/// <summary>The request body of all admin endpoints. Each endpoint reads the fields that it needs.</summary>
internal sealed record RegionAdminRequest(string? Node, long? Group, string? From, string? To, long? Shard, long? Into, string[]? Pods);

/// <summary>The request body of <c>admin/retire</c>.</summary>
internal sealed record RetireRequest(bool? AcceptOpenTransactions);

/// <summary>The request body of <c>admin/discard-replicas</c>.</summary>
internal sealed record DiscardReplicasRequest(string? Node, bool? DiscardLostCommands);

/// <summary>The numbers of the groups whose superseded replicas were discarded.</summary>
internal sealed record DiscardedView(IReadOnlyList<int> Discarded);

/// <summary>The request body of <c>admin/retry-work</c> and <c>admin/discard-work</c>.</summary>
internal sealed record SetAsideRequest(string? AggregateId, string? Name);

/// <summary>Whether the aggregate had the work that was to be retried or discarded.</summary>
internal sealed record ResolvedView(bool Found);

/// <summary>The regions that have forgotten a retired one.</summary>
internal sealed record RetiredView(IReadOnlyList<string> Changed);

/// <summary>A summary of the plan for operators. It counts slices and replicas so that imbalances are visible.</summary>
internal sealed record PlanView(
    long Version, bool Held, bool Moving, PlannedNode[] Nodes, PlannedGroup[] Groups, PlannedHandover[] Handovers)
{
    /// <summary>See <see cref="RegionPlan.IsSuspended"/>.</summary>
    public bool Suspended { get; init; }

    /// <summary>See <see cref="RegionPlan.RestoredFrom"/>.</summary>
    public string? RestoredFrom { get; init; }

    /// <summary>See <see cref="RegionPlan.IsRecovering"/>.</summary>
    public bool Recovering { get; init; }

    public static PlanView Of(RegionPlan plan) => new(
        plan.Version,
        plan.IsHeld,
        plan.IsMoving,
        [.. plan.Nodes.Select(node =>
            new PlannedNode(node.Name, node.Address, node.Zone, node.IsLeaving, plan.Groups.Count(group => group.Needs(node.Name))))],
        [.. plan.Groups.Select(
            group => new PlannedGroup(group.Number, plan.SlicesOf(group.Number).Count, group.Members, group.Joining, group.Leaving))],
        [.. plan.Handovers.Select(static handover => new PlannedHandover(handover.From, handover.To, handover.Slices.Count))])
    {
        Suspended = plan.IsSuspended,
        RestoredFrom = plan.RestoredFrom,
        Recovering = plan.IsRecovering,
    };
}

internal sealed record PlannedNode(string Name, string Address, string Zone, bool Dismissed, int Groups);

internal sealed record PlannedGroup(int Number, int Slices, IReadOnlyList<string> Members, string? Joining, string? Leaving);

internal sealed record PlannedHandover(int From, int To, int Slices);
