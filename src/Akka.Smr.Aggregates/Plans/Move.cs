namespace Akka.Smr.Aggregates.Plans;

/// <summary>A replica move in one group: the new member joins and catches up, then the old member is removed.</summary>
/// <param name="Group">The group's number.</param>
/// <param name="To">The node that becomes a member.</param>
/// <param name="From">The member to remove; null if the group grows.</param>
internal sealed record Move(int Group, string To, string? From);
