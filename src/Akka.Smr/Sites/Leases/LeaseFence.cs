using Akka.Smr.Clients;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime;

namespace Akka.Smr.Sites.Leases;

/// <summary>
/// A promotion's use of the lease. Once a majority of this site's nodes has stored the promotion, they grant the old primary no lease. Once
/// the third site has it, neither does the third site. Every earlier lease was requested before then, so it ends within the duration.
/// </summary>
internal sealed class LeaseFence(SiteCalls calls, SiteLease lease)
{
    private const string Unusable = "The lease cannot replace the confirmation.";
    private const string Retired = "The primary has told the third site that it has left the terms which this site has stored.";
    private const string NotConnected = "This node does not use the agreed third site yet. Call again, or through another node.";

    private const string ClaimLost =
        "The third site no longer has this promotion, so the other site may still hold the lease. It has lost data, or has a later change. "
        + "Check the status of the sites, and call again.";

    private readonly SiteSettings _settings = calls.Settings;

    private string NotLeased =>
        $"The third site does not show that {_settings.OtherName} serves under the lease. That site was promoted and has had no "
        + "standby since, or has not reached the third site since it became the primary.";

    /// <summary>Returns the time that a new holder waits for the leases of the previous one.</summary>
    public static TimeSpan WaitOf(SiteTerms terms, LeaseState state) =>
        state.PreviousDuration > terms.Duration ? state.PreviousDuration : terms.Duration;

    public static string Unreachable<T>(SiteTerms terms, in SmrResult<T> result) =>
        $"The third site ({terms.ThirdSiteAddresses}) does not answer for the group \"{terms.Group}\". "
        + (result is { Outcome: SmrOutcome.Rejected, Rejection: not SmrRejection.NoLeader }
            ? result.Detail
            : "Check that a majority of its nodes runs with the same akka.smr.site.lease, and is reachable.");

    /// <summary>Returns the reason why the third site's state cannot belong to this deployment; null if it can.</summary>
    public static string? Conflict(SiteSettings settings, string group, SiteRecord own, LeaseState state) =>
        state.Record is { } held
        && ((held.Primary != settings.Name && held.Primary != settings.OtherName) || (held.Term == own.Term && held.Primary != own.Primary))
            ? $"The third site's group \"{group}\" has \"{held.Primary}\" as the primary of term {held.Term}, but this node "
                + $"has \"{own.Primary}\" in term {own.Term}. Give each deployment its own group, and all nodes one initial-primary."
            : null;

    public static string Consequence(string problem) =>
        $"{problem} Until then the primary's lease depends on the standby, and a promotion needs the operator's confirmation.";

    /// <summary>Returns the time that a promotion would wait, or the reason why it needs the confirmation. It changes nothing.</summary>
    public async Task<(TimeSpan? Wait, string? Obstacle)> Inspect(SitePicture picture)
    {
        if (!picture.Lease.IsLeaseExpected)
            return default;
        if (Reliable(picture, out var obstacle) is not { Terms: var terms } third)
            return (null, $"{Unusable} {obstacle}");
        var (own, result) = (picture.Record, await Read(third).ConfigureAwait(false));
        if (result.Value is not { } state)
            return (null, $"{Unusable} {Unreachable(terms, result)}");
        if ((Conflict(_settings, terms.Group, own, state) ?? (state.RetiredVersion >= terms.Version ? Retired : null)) is { } conflict)
            return (null, $"{Unusable} {conflict}");

        // If this site is the holder, an interrupted promotion has claimed the lease, or the third site has missed a change.
        var isOutdated = state.Record is { IsComplete: true } held && held.Primary == _settings.Name;
        var record = new SiteRecord(long.MaxValue, _settings.Name, SiteChange.Promotion);
        var claimed = SiteLeaseMachine.Claim(state, new ClaimLease(record, terms.Duration), Guid.Empty);
        return claimed.WasPreviousLeased && !isOutdated && !own.ServesWithoutLease(_settings.OtherName)
            ? (WaitOf(terms, claimed), null)
            : (null, $"{Unusable} {NotLeased}");
    }

    /// <summary>Takes the lease from the other site, and returns when that site's leases have ended.</summary>
    /// <param name="picture">The reports of the nodes that have stored the promotion.</param>
    public async Task WaitOut(SitePicture picture)
    {
        // Only this check is binding: a node that stores new terms from now on also tells the primary of the promotion.
        if (Reliable(picture, out var obstacle) is not { Terms: var terms } third)
            throw SiteCalls.Refused($"{Unusable} {obstacle}");
        var claim = ProxyApi.Idempotent(new ClaimLease(picture.Record.ForThirdSite(), terms.Duration));
        var result = await ClientOf(third).Execute<LeaseState>(claim, calls.CancellationToken).ConfigureAwait(false);
        calls.CancellationToken.ThrowIfCancellationRequested();
        if (result.Value is not { } state)
            throw SiteCalls.Unavailable($"{Unreachable(terms, result)} Then call again.");
        if (state.Record?.Primary != _settings.Name)
            throw SiteCalls.Unavailable($"The third site has a later change, to {_settings.OtherName}. Check the status of the sites.");
        if (state.RetiredVersion >= terms.Version)
            throw SiteCalls.Refused($"{Unusable} {Retired}");
        if (!state.WasPreviousLeased)
            throw SiteCalls.Refused($"{Unusable} {NotLeased}");

        var wait = WaitOf(terms, state);
        calls.Report($"waiting {(long)Math.Ceiling(wait.TotalSeconds)} s for the lease of {_settings.OtherName} to end.");
        for (var end = lease.Now.Monotonic + wait; end - lease.Now.Monotonic is { Ticks: > 0 } left;)
        {
            var elapsed = new TaskCompletionSource(Continuations.In(calls.System));
            DedicatedThreadScheduler.Of(calls.System).Advanced.ScheduleOnce(left, () => elapsed.TrySetResult());
            await elapsed.Task.WaitAsync(calls.CancellationToken).ConfigureAwait(false);
        }

        // A third site that was started from old volumes meanwhile has renewed the other site's lease.
        result = await Read(third).ConfigureAwait(false);
        if (result.Value?.Claim != state.Claim)
            throw SiteCalls.Unavailable(result.Value is null ? $"{Unreachable(terms, result)} Then call again." : ClaimLost);
    }

    private async Task<SmrResult<LeaseState>> Read(ThirdSiteProxy third)
    {
        var result = await ClientOf(third).Query<LeaseState>(new GetLeaseState(), ReadConsistency.Linearizable, calls.CancellationToken)
            .ConfigureAwait(false);
        calls.CancellationToken.ThrowIfCancellationRequested();
        return result;
    }

    /// <summary>Returns the third site of the terms that the other site is known to obey; null if there are no such terms.</summary>
    private ThirdSiteProxy? Reliable(SitePicture picture, out string? obstacle)
    {
        var third = lease.ThirdSite;
        obstacle = picture.Lease.Obstacle(_settings.Name, _settings.OtherName)
            ?? (third?.Terms.Version == picture.Lease.Agreement.CurrentVersion ? null : NotConnected);
        return obstacle is null ? third : null;
    }

    private SmrClient ClientOf(ThirdSiteProxy third) => new(third.Terms.Group, third.Proxy, calls.System);
}
