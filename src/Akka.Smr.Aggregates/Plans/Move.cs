namespace Akka.Smr.Aggregates.Plans;

/// <summary>A change of one group's members: first the new one comes and catches up, then the old one goes.</summary>
/// <param name="Group">The group's number.</param>
/// <param name="To">The node that becomes a member.</param>
/// <param name="From">The member that goes; null if the group grows.</param>
internal sealed record Move(int Group, string To, string? From);
