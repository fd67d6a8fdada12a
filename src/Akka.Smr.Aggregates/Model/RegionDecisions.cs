namespace Akka.Smr.Aggregates;

/// <summary>The progress of the switch to decisions, in a region that has replicated commands under an earlier release.</summary>
/// <param name="IsSwitched">True if the region was created with decisions, or its plan records the switch.</param>
/// <param name="Warnings">One sentence for each member of a shard that may still run past commands again, or that did not answer.</param>
public sealed record RegionDecisions(bool IsSwitched, IReadOnlyList<string> Warnings)
{
    /// <summary>True if a deployment may change command handlers freely.</summary>
    public bool HandlersMayChange => IsSwitched && Warnings.Count == 0;
}
