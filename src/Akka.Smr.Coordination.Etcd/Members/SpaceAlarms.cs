using Akka.Smr.Model.Health;

namespace Akka.Smr.Coordination.Etcd.Members;

/// <summary>Finds the members whose lack of disk space or memory makes the group refuse writes, which is etcd's NOSPACE alarm.</summary>
internal static class SpaceAlarms
{
    // Health probes list the alarms, so a member that is down must not delay the answer for long.
    private static readonly TimeSpan StatusTimeout = TimeSpan.FromMilliseconds(500);

    /// <summary>Asks all members, and returns the names of those with an alarm.</summary>
    public static async Task<IReadOnlyList<string>> Read(GroupMembers members, CancellationToken cancellationToken)
    {
        var own = await members.Read(cancellationToken).ConfigureAwait(false);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(StatusTimeout);
        var statuses = await Task.WhenAll(own.Members.Select(StatusOf)).ConfigureAwait(false);
        return Of(own, [.. statuses.OfType<GroupStatus>()]);

        async Task<GroupStatus?> StatusOf(GroupMember member)
        {
            try
            {
                return member.Name == own.Node ? own : await members.Group.StatusOf(member, limit.Token).ConfigureAwait(false);
            }
            catch (Exception silent) when (silent is SmrRejectedException or SmrUnknownOutcomeException or OperationCanceledException)
            {
                return null;
            }
        }
    }

    /// <summary>A full member that the group does not need has no alarm, because probes would report every member as unhealthy.</summary>
    public static IReadOnlyList<string> Of(GroupStatus own, IReadOnlyList<GroupStatus> answers)
    {
        var names = answers.ToLookup(IsFull, static status => status.Node);
        var refusesWrites =
            names[true].Contains(own.Leader) || own.Members.CommitMargin(own, member => names[false].Contains(member.Name)) < 0;
        return refusesWrites ? [.. names[true]] : [];
    }

    public static bool IsFull(GroupStatus status) => status.Storage is { Disk: SmrDiskCondition.Full } or { IsMemoryFull: true };
}
