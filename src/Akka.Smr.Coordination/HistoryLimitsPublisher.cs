using Akka.Event;
using Akka.Smr.Coordination.Protos;

namespace Akka.Smr.Coordination;

/// <summary>
/// Writes a member's configured history limits to the log. The state machine never reads the configuration: members with different limits
/// would compact different revisions and diverge.
/// </summary>
internal static class HistoryLimitsPublisher
{
    /// <summary>Retries until the group has the limits or the node stops. Writes nothing if the group has them already.</summary>
    public static async Task Publish(Coordination coordination)
    {
        var limits = coordination.Settings;
        if (limits is { MaxHistoryRevisions: null, MaxHistoryBytes: null })
            return;
        var log = Logging.GetLogger(coordination.Host, typeof(Coordination));
        try
        {
            await coordination.RetryingKeys.Retry(Attempt, CancellationToken.None).ConfigureAwait(false);
        }
        catch (SmrRejectedException rejected) when (rejected.Reason == SmrRejection.NotPrimary)
        {
            // A standby has the limits that the primary's members have written.
        }
        catch (Exception failure)
        {
            log.Warning("The limits in akka.smr.coordination.history were not applied. The next start retries. {0}", failure.Message);
        }

        async Task<StoreStatus> Attempt()
        {
            var before = await coordination.Store.Query<StoreStatus>(new GetStoreStatus()).ConfigureAwait(false);
            if ((limits.MaxHistoryRevisions ?? before.MaxHistoryRevisions) == before.MaxHistoryRevisions &&
                (limits.MaxHistoryBytes ?? before.MaxHistoryBytes) == before.MaxHistoryBytes)
            {
                return before;
            }

            var command = new LimitHistory { MaxRevisions = limits.MaxHistoryRevisions ?? 0, MaxBytes = limits.MaxHistoryBytes ?? 0 };
            var after = await coordination.Store.Execute<StoreStatus>(command).ConfigureAwait(false);
            log.Info(
                "Changed the history limits of all members from {0} revisions and {1} bytes to {2} revisions and {3} bytes.",
                before.MaxHistoryRevisions, before.MaxHistoryBytes, after.MaxHistoryRevisions, after.MaxHistoryBytes);
            return after;
        }
    }
}
