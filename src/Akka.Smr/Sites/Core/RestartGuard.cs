using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Sites.Core;

/// <summary>
/// Decides whether a restarted node of the primary may serve although nodes of the other site have not answered. That site may have been
/// promoted while this one was stopped.
/// </summary>
internal sealed class RestartGuard(NodeContext node, SitePeers peers, TimeSpan startedAt)
{
    private static readonly TimeSpan MinSilence = TimeSpan.FromSeconds(10);

    // A node of this site may restart itself soon after it has shown that the site has kept running.
    private bool _hasHeardRunningNode;

    // The term of an operator's call that has reached this node while it was waiting.
    private long? _calledTerm;

    // The term in which this node has taken its role without evidence.
    private long? _unconfirmedTerm;

    /// <inheritdoc cref="SiteHello.IsUnconfirmed" />
    public bool IsUnconfirmed => _unconfirmedTerm is not null;

    /// <summary>The reason why the node waits, with the remedy.</summary>
    public string Explanation =>
        $"The site {Settings.Name} has restarted as the primary, and serves nothing until a majority of {Settings.OtherName} answers, "
        + $"because that site may have been promoted meanwhile. Start {Settings.OtherName}, or repair the link. If it is lost, or is "
        + $"stopped and was not promoted, call SiteClient.Promote at {Settings.Name} with PromotionOptions.OtherSiteIsStopped. That keeps "
        + $"all data of {Settings.Name}.";

    private SiteSettings Settings => node.Settings;

    private TimeSpan Silence => Settings.Timeout > MinSilence ? Settings.Timeout : MinSilence;

    public void OnHello(string sender, SiteHello hello) => _hasHeardRunningNode |=
        hello is { IsStarting: false, IsUnconfirmed: false } && Settings.Nodes.Any(one => one.Address == sender);

    public void OnReserved(long term) => _calledTerm = term;

    /// <summary>Returns true if the operator has confirmed a record while this node was waiting.</summary>
    public bool IsCalled(SiteRecord record) => record.Term == _calledTerm && record.Primary == Settings.Name;

    /// <summary>Returns true if the node may take the role of its state, now that the wait for all nodes is over.</summary>
    public bool TryStart(SiteState state)
    {
        if (HasEvidence(state))
            return true;
        if (NeedsEvidence(state))
            return false;
        _unconfirmedTerm = state.Record.Term;
        return true;
    }

    /// <summary>Returns the state of a node that has its role, with what it now knows about the other site's silence.</summary>
    public SiteState Refresh(SiteState state)
    {
        if (_unconfirmedTerm is { } term && (term != state.Record.Term || HasEvidence(state)))
            _unconfirmedTerm = null;
        if (state.Record.RoleOf(Settings.Name) != SiteRole.Primary || (IsUnconfirmed && !Settings.BootstrapAlone))
            return state with { IsOtherSiteSilent = false };

        // A promotion has given up the other site, which therefore need not have been silent for long.
        var now = node.Facts.Now;
        var silence = state.Record.HasNoStandby ? Settings.Timeout : Silence;
        var isLongEnough = state.IsOtherSiteSilent || state.Record.HasNoStandby || now - startedAt >= Silence;
        var heard = Settings.OtherNodes.Count(one => now - peers.LastHeardAt(one.Address) < silence);
        return state with { IsOtherSiteSilent = isLongEnough && !ExcludesPromotion(heard) };
    }

    /// <summary>
    /// A site in a switch-over takes no commands, and an unfinished change needs its groups. A site that has never met the other has no
    /// standby. A lease stops the old primary by itself, and the <see cref="InventoryRules"/> stop a node without data.
    /// </summary>
    private bool NeedsEvidence(SiteState state)
    {
        var record = state.Record;
        var isPrimary = record.RoleOf(Settings.Name) == SiteRole.Primary && record.IsFinished;
        var hasMetOtherSite = record.Term > 0 || record.IsAgreed;
        var needsLease = state.Agreement.Current is { HasLease: true } && !record.ServesWithoutLease(Settings.Name);
        var hasData = state.Inventory is not { Held.Count: 0 };
        return isPrimary && hasMetOtherSite && hasData && !needsLease;
    }

    private bool HasEvidence(SiteState state) => _hasHeardRunningNode || HasStoredSilence(state)
        || ExcludesPromotion(Settings.OtherNodes.Count - peers.UnheardAtOtherSite.Count());

    /// <summary>A single node may have been cut off by itself, or may have missed the other site's return.</summary>
    private bool HasStoredSilence(SiteState state) => 2 * Settings.Nodes.Count(one => one.Address == peers.OwnAddress
        ? state.IsOtherSiteSilent
        : peers.LastHelloOf(one.Address) is { IsOtherSiteSilent: true }) > Settings.Nodes.Count;

    /// <summary>Returns true if every majority of the other site, which a promotion needs, has one of that many nodes.</summary>
    private bool ExcludesPromotion(int heard) => 2 * heard >= Settings.OtherNodes.Count;
}
