using Akka.Smr.Aggregates.Protocol.Stamps;

namespace Akka.Smr.Aggregates.Regions.Stamps;

/// <summary>Reads the pages of one call at a stamp. It has the stamp closed where that is needed, and waits for locks.</summary>
/// <param name="regions">All regions of the call.</param>
/// <param name="stamp">The stamp.</param>
internal sealed class StampReader(IReadOnlyList<ShardCalls> regions, long stamp)
{
    // A stamp from another region may be this far ahead of a leader's clock. The reader then waits for it.
    private static readonly TimeSpan MaxSkew = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan LeaderTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Returns a page that is done, or throws <see cref="SmrRejectedException"/>.</summary>
    /// <param name="region">The region.</param>
    /// <param name="slice">The slice at which the query begins.</param>
    /// <param name="query">The query.</param>
    /// <param name="continues">True if the same shard has answered the previous page.</param>
    public async Task<StampPage> Read(ShardCalls region, int slice, StampQuery query, bool continues)
    {
        var local = new SmrQuery(query, ReadConsistency.Local);
        if (continues && (await region.Send<StampPage>(slice, local).ConfigureAwait(false)).Value is { Status: StampStatus.Done } next)
            return next;
        for (var (startedAt, isClosed) = (region.Clock.Now, false); ;)
        {
            // Any replica gives the same answer. One that has caught up also knows the latest erasures, and needs no further attempts.
            var result = await region.Send<StampPage>(slice, new SmrQuery(query, ReadConsistency.Linearizable), LeaderTimeout)
                .ConfigureAwait(false);
            var isStandby = result is { Outcome: SmrOutcome.Rejected, Rejection: SmrRejection.NotPrimary };
            var page = result.Value ?? region.ValueOf(await region.Send<StampPage>(slice, local).ConfigureAwait(false));
            switch (page.Status)
            {
                case StampStatus.Done:
                    return page;
                case StampStatus.Open when !isStandby && !isClosed:
                    await Close(region, slice).ConfigureAwait(false);
                    isClosed = true;
                    break;
                case StampStatus.Open:
                    await region.Pause(startedAt, SmrRejection.StateTooOld, NotReached(region, isStandby)).ConfigureAwait(false);
                    isClosed = false;
                    break;
                case StampStatus.Locked:
                    await region.Pause(startedAt, SmrRejection.Unavailable, $"{page.Detail} Check that the home's shard has a majority.")
                        .ConfigureAwait(false);
                    break;
                default:
                    throw new SmrRejectedException(
                        page.Status == StampStatus.Gone ? SmrRejection.StateGone : SmrRejection.NotHandled, page.Detail);
            }
        }
    }

    private string NotReached(ShardCalls region, bool isStandby) =>
        $"A replica of the region \"{region.Region}\" has not reached the stamp {stamp}. " + (isStandby
            ? "This site is not the primary, so it reads only at stamps that CurrentStamp has returned there. Check the standby's lag."
            : "Try again, or through another node.");

    /// <summary>
    /// Closes the stamp in a shard. A stamp after the leader's time would advance the shard's clock permanently, so it is closed only if
    /// one of the regions has reached it.
    /// </summary>
    private async Task Close(ShardCalls region, int slice)
    {
        var reply = await region.Close(slice, stamp, isIssued: false).ConfigureAwait(false);
        if (reply.Status != StampStatus.Future)
            return;
        if (await new StampSurvey(regions).Find().ConfigureAwait(false) >= stamp)
        {
            await region.Close(slice, stamp, isIssued: true).ConfigureAwait(false);
            return;
        }

        var ahead = TimeSpan.FromTicks(stamp - reply.Stamp);
        if (ahead > MaxSkew)
        {
            throw new SmrRejectedException(
                SmrRejection.StateTooOld,
                $"The stamp {stamp} is in the future: it is {ahead.TotalSeconds:0.###} s after the time of a leader of the region "
                + $"\"{region.Region}\". Use the stamp of a transaction, or CurrentStamp, and check the nodes' clocks.");
        }

        await region.Delay(ahead).ConfigureAwait(false);
    }
}
