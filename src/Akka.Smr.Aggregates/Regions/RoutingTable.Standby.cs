using Akka.Actor;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Clients;

namespace Akka.Smr.Aggregates.Regions;

/// <content>
/// Follows the redirects of queries at a site that takes no commands, where no shard can confirm a slice's owner. Such queries have no
/// order to keep, so each finds its own way.
/// </content>
internal sealed partial class RoutingTable
{
    private const int ImmediateRedirects = 2;

    /// <summary>Sends a query to the shard that may have its slice, or rejects it at its deadline.</summary>
    public void Resend(RedirectedQuery redirected, TimeSpan now)
    {
        var (request, shard) = redirected;
        if (now < request.Deadline)
        {
            ShardOf(shard).Submit(request.Message, MessageKind.None, request, request.Span);
            return;
        }

        request.Answer(Results.Rejected(
            SmrRejection.Unavailable,
            $"The aggregate was moving to another shard of the region \"{groups.Settings.Name}\" when this site last received a cut. "
            + "Try again later, and check the standby's lag."));
    }

    private void FollowRedirect(RoutedRequest request, WrongShard redirect, TimeSpan now)
    {
        // A slice that has left its source may have arrived at the target. The replicas of the two also apply a cut at different times.
        var attempts = ++request.Redirects;
        var target = Plan.Handovers.FirstOrDefault(handover => handover.Slices.Contains(request.Slice))?.To;
        var shard = redirect.Shard > 0 ? redirect.Shard
            : attempts % 2 == 1 && target is { } to && MayExist(to) ? to : Plan.Slices[request.Slice];
        var next = new RedirectedQuery(request, shard);
        if (attempts <= ImmediateRedirects)
            Resend(next, now);
        else
            timers.StartSingleTimer(
                request, next, TimeSpan.FromTicks(Math.Min(BackoffStep.Ticks * attempts, _settings.RetryInterval.Ticks)));

        bool MayExist(int number) => groups.Site.IsInCut(groups.NameOf(number));
    }

    /// <summary>A query, and the shard to ask next.</summary>
    internal sealed record RedirectedQuery(RoutedRequest Request, int Shard) : INoSerializationVerificationNeeded;
}
