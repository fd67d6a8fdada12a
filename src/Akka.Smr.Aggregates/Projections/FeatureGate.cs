namespace Akka.Smr.Aggregates.Projections;

/// <summary>Checks a group's feature level before a call that a leader or runner of the previous release would not understand.</summary>
internal static class FeatureGate
{
    public static async Task<bool> IsOpen(SmrClient group, Feature feature, CancellationToken cancellation) =>
        (await group.Status(cancellation).ConfigureAwait(false)).FeatureLevel >= feature.Level;

    public static string Describe(Feature feature, string source) =>
        $"{feature.Name} needs feature level {FeatureLevels.Show(feature.Level)}, which \"{source}\" has not reached. Upgrade all its "
        + "nodes, and end a hold of the level.";
}
