using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Sites.Leases;

/// <summary>
/// One node's rules for changing the lease's terms. They are pure functions, and keep this invariant: while a promotion can rely on some
/// terms, every node of the primary obeys them. The argument is in <c>docs/internals/site-lease.md</c>.
/// </summary>
/// <param name="settings">The node's settings.</param>
/// <param name="address">The node's address.</param>
internal sealed class AgreementRules(SiteSettings settings, string address)
{
    // The low bits of a version are a hash of the terms, so that different proposals of one millisecond have different versions.
    private const int HashBits = 16;

    private readonly SiteTerms _configured = SiteTerms.Of(settings);
    private readonly string _fingerprint = SiteTerms.Of(settings).Fingerprint();

    /// <summary>Returns this node's vote. Other nodes take it as a promise, so the state must be durable.</summary>
    public LeaseVote VoteOf(SiteState? stored) =>
        new(_fingerprint, _configured.Duration, _configured.MaxDrift, settings.LocalGroups, stored?.Lease?.Address ?? address)
        {
            CurrentVersion = stored?.Agreement.CurrentVersion ?? 0,
            LatestVersion = stored?.Agreement.LatestVersion ?? 0,
            LeasedTerm = stored?.Record.ServesWithoutLease(settings.Name) == false ? stored.Record.Term : null,
        };

    /// <summary>Adopts another node's later terms, and records whether that node obeys the current ones.</summary>
    public SiteState OnHello(SiteState state, string sender, SiteHello hello)
    {
        state = With(state, state.Agreement.Merge(hello.Agreement ?? LeaseAgreement.None));
        if (state.Lease is not { Agreement: { Current: { HasLease: true } terms, Next: null } } own
            || !terms.NodesOf(settings.OtherName).Contains(sender))
            return state;

        // An unfinished promotion or switch-over keeps what was known of the old primary, because a repeated call needs it.
        var wasObeying = own.ObeyedBy.Contains(sender);
        var isObeying = hello.Vote is { } vote && vote.CurrentVersion == terms.Version && vote.LatestVersion == terms.Version
            && vote.LocalGroups.All(settings.LocalGroups.Contains) && (state.Record.IsComplete ? vote.LeasedTerm == own.Term : wasObeying);
        return Observe(state, sender, isObeying);
    }

    /// <summary>Records whether a node of the other site obeys the current terms.</summary>
    public static SiteState Observe(SiteState state, string node, bool isObeying) =>
        state.Lease is { } own && own.ObeyedBy.Contains(node) != isObeying
            ? state with { Lease = own with { ObeyedBy = isObeying ? [.. own.ObeyedBy, node] : [.. own.ObeyedBy.Except([node])] } }
            : state;

    /// <summary>At the primary: proposes the terms in the settings, or puts the proposed ones in force, if that is safe now.</summary>
    /// <param name="state">The node's state.</param>
    /// <param name="votes">The votes of the nodes that are up, including this one, by address. Null if a vote is unknown.</param>
    /// <param name="retired">The version of the terms that their third site has retired before it saw a promotion; zero if none.</param>
    /// <param name="now">The time, which orders proposals that know nothing of each other.</param>
    public SiteState Advance(SiteState state, IReadOnlyDictionary<string, LeaseVote?> votes, long retired, DateTimeOffset now)
    {
        var agreement = state.Agreement;
        if (state.Record.RoleOf(settings.Name) != SiteRole.Primary)
            return With(state, agreement);
        if (Propose(agreement, votes, now) is { } proposal)
            return With(state, agreement with { Next = proposal });
        return With(state, MayCommit(state, votes, retired) ? new LeaseAgreement(agreement.Next, null) : agreement);
    }

    private SiteTerms? Propose(LeaseAgreement agreement, IReadOnlyDictionary<string, LeaseVote?> votes, DateTimeOffset now)
    {
        var latest = agreement.Next ?? agreement.Current;
        if (!_configured.HasLease && latest is not { HasLease: true })
            return null;
        var listed = votes.Where(vote => _configured.Lists(vote.Key)).Select(static vote => vote.Value).ToList();
        if (!_configured.Lists(address) || !_configured.IsMajorityOfBothSites(votes.Keys)
            || listed.Exists(vote => vote?.Fingerprint != _fingerprint || vote.LatestVersion > agreement.LatestVersion))
            return null;

        // Different times do not hold up other changes, because the longest are safe for all. They alone change nothing.
        var times = listed.Select(static vote => (vote!.Duration, vote.MaxDrift)).Distinct().ToList();
        if (latest?.Fingerprint() == _fingerprint && (times.Count > 1 || times[0] == (latest.Duration, latest.MaxDrift)))
            return null;
        var (duration, drift) = (times.Max(static one => one.Duration), times.Max(static one => one.MaxDrift));
        var hash = Convert.ToInt64(SiteTerms.Hash($"{_fingerprint} {duration} {drift}")[..(HashBits / 4)], 16);
        var time = Math.Max((agreement.LatestVersion >> HashBits) + 1, now.ToUnixTimeMilliseconds());
        return _configured with { Duration = duration, MaxDrift = drift, Version = (time << HashBits) + hash };
    }

    private bool MayCommit(SiteState state, IReadOnlyDictionary<string, LeaseVote?> votes, long retired)
    {
        if (state.Agreement is not { Next: { } next, Current: var current })
            return false;
        var stored = votes.Where(vote => vote.Value?.LatestVersion == next.Version).ToDictionary();
        if (!stored.ContainsKey(address) || !next.IsMajorityOfBothSites(stored.Keys)
            || votes.Values.Any(vote => vote?.CurrentVersion > state.Agreement.CurrentVersion))
            return false;

        // Each of these rules out a promotion that relies on the current terms.
        return current is not { HasLease: true } || state.Record.ServesWithoutLease(settings.Name) || retired == current.Version
            || current.IsMajorityOfBothSites(stored.Values.Select(static vote => vote!.Address));
    }

    /// <summary>
    /// Sets the agreement. The observations are void if it or the local groups have changed, or if a change of the primary has completed.
    /// </summary>
    private SiteState With(SiteState state, LeaseAgreement agreement)
    {
        var term = state.Record.IsComplete ? state.Record.Term : state.Lease?.Term ?? 0;
        var local = settings.LocalGroups;
        if (agreement == state.Agreement
            && (state.Lease is null || (state.Lease.Term == term && local.ToHashSet().SetEquals(state.Lease.LocalGroups ?? []))))
            return state;
        var listedAs = state.Lease is { } own && own.Agreement.CurrentVersion == agreement.CurrentVersion ? own.Address : address;
        return state with { Lease = new StoredAgreement(agreement, listedAs) { Term = term, LocalGroups = local is [] ? null : local } };
    }
}
