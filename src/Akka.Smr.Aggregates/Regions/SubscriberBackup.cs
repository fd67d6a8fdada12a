using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Plans;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>Reads the rows of a region's subscribers for a backup, which has no snapshot of group 0.</summary>
internal static class SubscriberBackup
{
    /// <summary>Returns the rows without their runners. One reply may be too small for all of them.</summary>
    /// <exception cref="SmrRejectedException">Group 0 is unavailable.</exception>
    public static async Task<IReadOnlyList<SubscriberRow>> Read(SmrClient coordinator, CancellationToken cancellation)
    {
        var listed = await coordinator.Query<SubscriberNames>(new ListSubscribers(), ReadConsistency.Linearizable, cancellation)
            .ConfigureAwait(false);
        var rows = new List<SubscriberRow>();
        foreach (var name in ValueOf(listed).Names)
        {
            var query = new GetSubscriber(name, WithSkipped: true);
            var read = await coordinator.Query<SubscriberReply>(query, ReadConsistency.Linearizable, cancellation).ConfigureAwait(false);
            rows.Add(ValueOf(read).Row with { Runner = "", Renewals = 0, LagMs = 0 });
        }

        return rows;

        T ValueOf<T>(SmrResult<T> result)
        {
            cancellation.ThrowIfCancellationRequested();
            return result.IsDone
                ? result.Value!
                : throw new SmrRejectedException(
                    SmrRejection.Unavailable, $"Cannot read the subscribers in \"{coordinator.Group}\" for a backup. {result.Detail}");
        }
    }
}
