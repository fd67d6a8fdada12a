using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;

namespace Akka.Smr.Clients;

/// <summary>Reads a group's feature level, before a request that the previous release could not read.</summary>
[ExtensionApi]
internal static class FeatureLevelRead
{
    /// <summary>Returns the level. It is the leader's if this node's replica lacks the feature, as a witness may.</summary>
    public static async Task<SmrResult<int>> For(Feature feature, SmrClient group, CancellationToken cancellationToken)
    {
        var read = await group.Calls.Administer<StatusReport>(GetStatus.Instance, cancellationToken).ConfigureAwait(false);
        if (read.Value?.Status is { } local && local.FeatureLevel < feature.Level
            && local.Members.FirstOrDefault(member => member.Name == local.Leader) is { } leader)
            read = await group.Calls.Administer<StatusReport>(GetStatus.Instance, cancellationToken, leader.Address).ConfigureAwait(false);
        if (!read.IsDone)
            return new() { Outcome = read.Outcome, Rejection = read.Rejection, Unknown = read.Unknown, Detail = read.Detail };
        return read.Value!.Status.FeatureLevel is > 0 and var level
            ? new() { Value = level }
            : new() { Outcome = SmrOutcome.Rejected, Rejection = SmrRejection.Unavailable, Detail = $"{group.Group} is still starting." };
    }
}
