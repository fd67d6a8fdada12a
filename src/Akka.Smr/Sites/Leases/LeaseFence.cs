using Akka.Actor;
using Akka.Smr.Clients;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime;

namespace Akka.Smr.Sites.Leases;

/// <summary>
/// A promotion's use of the lease. Once a majority of this site's nodes has stored the promotion, they grant the old primary no lease. Once
/// the third site has it, neither does the third site. Every earlier lease was requested before then, so it ends within the duration.
/// </summary>
internal sealed class LeaseFence(ExtendedActorSystem system, SiteLease lease, CancellationToken cancellationToken)
{
    private const string Remedy = "Stop all nodes of the other site, and confirm that with OtherSiteIsStopped.";

    private readonly SiteSettings _settings = SiteContext.Of(system).Settings;
    private readonly SmrClient _group = new(SiteContext.Of(system).Settings.Lease.Group, lease.Proxy, system);

    /// <summary>Returns the time that a new holder waits for the leases of the previous one.</summary>
    public static TimeSpan WaitOf(SiteLeaseSettings settings, LeaseState state) =>
        state.PreviousDuration > settings.Duration ? state.PreviousDuration : settings.Duration;

    public static string Unreachable<T>(SiteLeaseSettings settings, in SmrResult<T> result) =>
        $"The third site ({string.Join(", ", settings.Members.Select(static member => member.Address))}) does not answer for the group "
        + $"\"{settings.Group}\". "
        + (result is { Outcome: SmrOutcome.Rejected, Rejection: not SmrRejection.NoLeader }
            ? result.Detail
            : "Check that a majority of its nodes runs with the same akka.smr.site.lease, and is reachable.");

    /// <summary>Returns the reason why the third site's state cannot belong to this deployment; null if it can.</summary>
    public static string? Conflict(SiteSettings settings, SiteRecord own, LeaseState state) =>
        state.Record is { } held
        && ((held.Primary != settings.Name && held.Primary != settings.OtherName) || (held.Term == own.Term && held.Primary != own.Primary))
            ? $"The third site's group \"{settings.Lease.Group}\" has \"{held.Primary}\" as the primary of term {held.Term}, but this node "
                + $"has \"{own.Primary}\" in term {own.Term}. Each deployment needs its own group, and the same initial-primary on all nodes."
            : null;

    public static string Consequence(string problem) =>
        $"{problem} Until then the primary's lease depends on the standby, and a promotion needs the operator's confirmation.";

    /// <summary>Returns the time that a promotion would wait, or the reason why it needs the confirmation. It changes nothing.</summary>
    /// <param name="own">This site's record.</param>
    public async Task<(TimeSpan? Wait, string? Obstacle)> Inspect(SiteRecord own)
    {
        var result = await _group.Query<LeaseState>(new GetLeaseState(), ReadConsistency.Linearizable, cancellationToken).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        if (!result.IsDone)
            return (null, $"{Unreachable(_settings.Lease, result)} {Remedy}");
        var state = result.Value!;
        if (Conflict(_settings, own, state) is { } conflict)
            return (null, $"{conflict} {Remedy}");
        var record = new SiteRecord(Math.Max(own.Term, state.Record?.Term ?? 0) + 1, _settings.Name, SiteChange.Promotion);
        var claimed = SiteLeaseMachine.Claim(state, new ClaimLease(record, _settings.Lease.Duration), Guid.Empty);
        var isOwnAndComplete = state.Record is { IsComplete: true } held && held.Primary == _settings.Name;
        return claimed.WasPreviousLeased && !isOwnAndComplete && !own.ServesWithoutLease(_settings.OtherName)
            ? (WaitOf(_settings.Lease, claimed), null)
            : (null, NotLeased);
    }

    /// <summary>Takes the lease from the other site, and returns when that site's leases have ended.</summary>
    /// <param name="record">The record of the promotion. A majority of this site's nodes must have stored it.</param>
    /// <param name="progress">Receives a sentence.</param>
    public async Task WaitOut(SiteRecord record, IProgress<string>? progress)
    {
        var claim = ProxyApi.Idempotent(new ClaimLease(record, _settings.Lease.Duration));
        var result = await _group.Execute<LeaseState>(claim, cancellationToken).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        if (!result.IsDone)
            throw new SmrRejectedException(SmrRejection.Unavailable, $"{Unreachable(_settings.Lease, result)} Then repeat the promotion.");
        if (result.Value is not { WasPreviousLeased: true, Record: { } held } state || held.Primary != _settings.Name)
            throw new SmrRejectedException(SmrRejection.InvalidChange, NotLeased);

        var wait = WaitOf(_settings.Lease, state);
        progress?.Report($"Waiting {(long)Math.Ceiling(wait.TotalSeconds)} s for the lease of site \"{_settings.OtherName}\" to end.");
        for (var end = lease.Now.Monotonic + wait; end - lease.Now.Monotonic is { Ticks: > 0 } left;)
        {
            var elapsed = new TaskCompletionSource(Continuations.In(system));
            DedicatedThreadScheduler.Of(system).Advanced.ScheduleOnce(left, () => elapsed.TrySetResult());
            await elapsed.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private string NotLeased =>
        $"The third site does not show that site \"{_settings.OtherName}\" serves under the lease, so waiting would not stop it. That "
        + $"site lacks akka.smr.site.lease, or has not reached the third site since it became the primary or the third site was wiped. {Remedy}";
}
