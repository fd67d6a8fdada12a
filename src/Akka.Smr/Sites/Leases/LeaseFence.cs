using Akka.Smr.Protocol.Sites;
using Akka.Smr.Sites.Core;

namespace Akka.Smr.Sites.Leases;

/// <summary>
/// A promotion's use of the lease. Once a majority of this site's nodes has stored the promotion, they grant the old primary no lease. Once
/// the third site has it, neither does the third site. Every earlier lease was requested before then, so it ends within the duration.
/// The rules are pure functions.
/// </summary>
internal sealed class LeaseFence
{
    private const string Unusable = "The lease cannot replace the confirmation.";
    private const string Retired = "The primary has told the third site that it has left the terms which this site has stored.";
    private const string NotConnected = "This node does not use the agreed third site yet. Call again, or through another node.";

    private const string ClaimLost =
        "The third site no longer has this promotion, so the other site may still hold the lease. It has lost data, or has a later change. "
        + "Check the status of the sites, and call again.";

    private readonly SiteSettings _settings;
    private readonly SiteRecord _record;
    private readonly bool _isExpected;
    private readonly string? _obstacle;

    /// <summary>Judges the terms by the reports of the nodes.</summary>
    /// <param name="settings">The settings of the sites.</param>
    /// <param name="picture">The reports.</param>
    /// <param name="connected">The terms whose third site this node uses; null if it uses none.</param>
    public LeaseFence(SiteSettings settings, SitePicture picture, SiteTerms? connected)
    {
        (_settings, _record, _isExpected) = (settings, picture.Record, picture.Lease.IsLeaseExpected);
        _obstacle = picture.Lease.Obstacle(settings.Name, settings.OtherName)
            ?? (connected?.Version == picture.Lease.Agreement.CurrentVersion ? null : NotConnected);
        Terms = _obstacle is null ? connected : null;
    }

    /// <summary>The terms that the other site is known to obey; null if there are no such terms.</summary>
    public SiteTerms? Terms { get; }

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

    /// <summary>Returns true if a node may grant a request. A node that has stored a promotion grants the old primary nothing.</summary>
    public static bool MayGrant(SiteView view, LeaseRequest request) =>
        view.Role != SiteRole.Starting && view.Record.Term <= request.Term && view.Record.MayServe(request.Site);

    /// <summary>Throws unless the third site still has a claim. One that was started from old volumes has renewed the old lease.</summary>
    public static void RequireClaim(LeaseAnswer answer, Guid claim)
    {
        if (answer.State?.Claim != claim)
            throw SiteErrors.Unavailable(answer.State is null ? $"{answer.Problem} Then call again." : ClaimLost);
    }

    /// <summary>Returns the time that a promotion would wait, or the reason why it needs the confirmation.</summary>
    /// <param name="answer">The answer to a read of the third site; null if there are no <see cref="Terms"/>.</param>
    public (TimeSpan? Wait, string? Obstacle) Judge(LeaseAnswer? answer)
    {
        if (!_isExpected)
            return default;
        if (Terms is not { } terms || answer?.State is not { } state)
            return (null, $"{Unusable} {_obstacle ?? answer?.Problem}");
        if ((Conflict(_settings, terms.Group, _record, state) ?? (state.RetiredVersion >= terms.Version ? Retired : null)) is { } conflict)
            return (null, $"{Unusable} {conflict}");

        // If this site is the holder, an interrupted promotion has claimed the lease, or the third site has missed a change.
        var isOutdated = state.Record is { IsComplete: true } held && held.Primary == _settings.Name;
        var record = new SiteRecord(long.MaxValue, _settings.Name, SiteChange.Promotion);
        var claimed = SiteLeaseMachine.Claim(state, new ClaimLease(record, terms.Duration), Guid.Empty);
        return claimed.WasPreviousLeased && !isOutdated && !_record.ServesWithoutLease(_settings.OtherName)
            ? (WaitOf(terms, claimed), null)
            : (null, $"{Unusable} {NotLeased}");
    }

    /// <summary>Returns the claim for a promotion that the nodes have stored. Throws if it cannot rely on the lease.</summary>
    public ClaimLease Claim() => Terms is { } terms
        ? new ClaimLease(_record.ForThirdSite(), terms.Duration)
        : throw SiteErrors.Refused($"{Unusable} {_obstacle}");

    /// <summary>Returns the third site's state if the claim has taken the lease from the other site. Otherwise throws.</summary>
    public LeaseState Granted(LeaseAnswer answer)
    {
        if (answer.State is not { } state)
            throw SiteErrors.Unavailable($"{answer.Problem} Then call again.");
        if (state.Record?.Primary != _settings.Name)
            throw SiteErrors.Unavailable($"The third site has a later change, to {_settings.OtherName}. Check the status of the sites.");
        if (state.RetiredVersion >= Terms!.Version)
            throw SiteErrors.Refused($"{Unusable} {Retired}");
        return state.WasPreviousLeased ? state : throw SiteErrors.Refused($"{Unusable} {NotLeased}");
    }
}
