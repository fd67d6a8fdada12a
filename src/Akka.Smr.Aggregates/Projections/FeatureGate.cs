namespace Akka.Smr.Aggregates.Projections;

/// <summary>Checks a group's feature level before a call that a leader or runner of the previous release would not understand.</summary>
internal static class FeatureGate
{
    /// <summary>Throws <see cref="SmrRejectedException"/> if the level is unknown, because the group is unavailable.</summary>
    public static async Task<bool> IsOpen(SmrClient group, Feature feature, CancellationToken cancellation)
    {
        if ((await group.Status(cancellation).ConfigureAwait(false)).FeatureLevel >= feature.Level)
            return true;

        // A witness has no level, and a replica that starts or lags has an earlier one. This read waits for a current leader.
        await group.FeedRange(count: 0, cancellation).ConfigureAwait(false);
        var status = await group.Status(cancellation).ConfigureAwait(false);
        var leader = status.Members.FirstOrDefault(member => member.Name == status.Leader)
            ?? throw new SmrRejectedException(SmrRejection.NoLeader, $"The group \"{group.Group}\" has no leader. Try again later.");
        var ofLeader = await group.StatusOf(leader, cancellation).ConfigureAwait(false);
        return Math.Max(status.FeatureLevel, ofLeader.FeatureLevel) >= feature.Level;
    }

    public static string Describe(Feature feature, string source) =>
        $"{feature.Name} needs feature level {FeatureLevels.Show(feature.Level)}, which \"{source}\" has not reached. Upgrade all its "
        + "nodes, and end a hold of the level.";
}
