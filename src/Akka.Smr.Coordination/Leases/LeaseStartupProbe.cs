using Akka.Configuration;
using Akka.Event;

namespace Akka.Smr.Coordination.Leases;

/// <summary>
/// Checks at start-up that a node that uses leases could acquire one. Otherwise a wrong setting would be discovered only during a network
/// partition, and the whole cluster would be downed.
/// </summary>
internal sealed class LeaseStartupProbe(ILeaseStore store, LeaseTimes times, ILoggingAdapter log, TimeProvider clock)
{
    /// <summary>
    /// The delay before the first warning. Members start one after another, and bootstrap their group once a majority is up.
    /// </summary>
    private static readonly TimeSpan FirstWarningAfter = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WarningInterval = TimeSpan.FromMinutes(5);

    /// <summary>Completes when the check succeeds, when it fails permanently, or when the node stops.</summary>
    public async Task Run(CancellationToken ended)
    {
        var started = clock.GetTimestamp();
        var due = FirstWarningAfter;
        while (!ended.IsCancellationRequested)
        {
            Exception reason;
            try
            {
                // Opening and closing a session leaves no state, and needs everything that a lease needs.
                var session = await store.Open(times.TimeToLive, times.TimeToStop, ended).ConfigureAwait(false);
                await session.Close().ConfigureAwait(false);
                if (due > FirstWarningAfter)
                    log.Info("Leases can be acquired now.");
                return;
            }
            catch (ConfigurationException invalid)
            {
                log.Error(
                    invalid,
                    "No lease can be acquired on this node, so a split brain resolver that needs one would down the node: {0}",
                    invalid.Message);
                return;
            }
            catch (SmrRejectedException rejected) when (rejected.Reason == SmrRejection.NotPrimary)
            {
                log.Warning(
                    "No lease can be acquired while this site is not the primary, so a split brain resolver that needs one would down "
                    + "the node. If each site's cluster needs its own leases, add the store's group to akka.smr.site.local-groups.");
                return;
            }
            catch (Exception fault)
            {
                reason = fault;
            }

            if (clock.GetElapsedTime(started) >= due)
            {
                log.Warning(
                    "No lease could be acquired for {0} s since this node started. A split brain resolver that needs one would down the "
                    + "node. Check that the members of the group are up and that their addresses are correct. {1}",
                    (long)clock.GetElapsedTime(started).TotalSeconds,
                    reason.Message);
                due += WarningInterval;
            }

            await Task.Delay(RetryDelay, clock, ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
