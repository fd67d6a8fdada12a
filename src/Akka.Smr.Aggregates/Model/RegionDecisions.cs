namespace Akka.Smr.Aggregates;

/// <summary>The progress of a region's switch to decisions; see <see cref="RegionClient.ReplicateDecisions"/>.</summary>
/// <param name="IsSwitched">True if the region was created with decisions, or an operator has switched it.</param>
/// <param name="Warnings">One sentence for each member of a shard that may still run past commands again, or that did not answer.</param>
public sealed record RegionDecisions(bool IsSwitched, IReadOnlyList<string> Warnings)
{
    /// <summary>True if a deployment may change command handlers freely.</summary>
    public bool HandlersMayChange => IsSwitched && Warnings.Count == 0;
}
