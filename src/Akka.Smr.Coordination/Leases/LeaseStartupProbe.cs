using Akka.Configuration;
using Akka.Event;

namespace Akka.Smr.Coordination.Leases;

/// <summary>
/// Tries, as soon as a node is there that wants leases, whether it could have one: whoever finds out on the day of a split that a setting is wrong loses the whole
/// cluster.
/// </summary>
internal sealed class LeaseStartupProbe(ILeaseStore door, LeaseTimes times, ILoggingAdapter log, TimeProvider clock)
{
    /// <summary>Members start one after the other, and found their group when most of them are there.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Reminder = TimeSpan.FromMinutes(5);

    /// <summary>Ends when it has worked, when it never will, or when the node ends.</summary>
    public async Task Run(CancellationToken ended)
    {
        var started = clock.GetTimestamp();
        var due = Patience;
        while (!ended.IsCancellationRequested)
        {
            Exception reason;
            try
            {
                // A write that leaves nothing behind. It needs all that a lease needs.
                var session = await door.Open(times.TimeToLive, times.TimeToStop, ended).ConfigureAwait(false);
                await session.Close().ConfigureAwait(false);
                if (due > Patience)
                    log.Info("Leases can be had now.");
                return;
            }
            catch (ConfigurationException wrong)
            {
                log.Error(wrong, "No lease can be had on this node, and a split brain resolver that needs one would down it: {0}", wrong.Message);
                return;
            }
            catch (Exception fault)
            {
                reason = fault;
            }

            if (clock.GetElapsedTime(started) >= due)
            {
                log.Warning(
                    "No lease could be had for {0} s, since this node has started. A split brain resolver that needs one would down it. Are the members of the group up, and their addresses right? {1}",
                    (long)clock.GetElapsedTime(started).TotalSeconds,
                    reason.Message);
                due += Reminder;
            }

            await Task.Delay(Pause, clock, ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
