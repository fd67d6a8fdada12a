using Akka.Smr.Protocol.Sites;
using Akka.Smr.Sites.Leases;

namespace Akka.Smr.Sites.Core;

/// <summary>Connects the <see cref="AgreementRules"/> to a node's store, peers and lease.</summary>
internal sealed class AgreementKeeper(NodeContext node, SitePeers peers, StateWriter store, TimeSpan startedAt)
{
    private readonly AgreementRules _rules = new(node.Settings, peers.OwnAddress);

    // The time since which each silent node has answered that it has no site actor, by address.
    private readonly Dictionary<string, TimeSpan> _withoutSite = new(StringComparer.Ordinal);

    /// <summary>Returns true if the sender of a hello obeys later terms than a state has. It sends them when it learns that.</summary>
    public static bool IsBehind(SiteState state, SiteHello hello) => hello.Vote?.CurrentVersion > state.Agreement.CurrentVersion;

    /// <inheritdoc cref="AgreementRules.OnHello" />
    public SiteState OnHello(SiteState state, string sender, SiteHello hello)
    {
        _withoutSite.Remove(sender);
        return _rules.OnHello(state, sender, hello);
    }

    /// <summary>Looks for the site actors of silent nodes. A node without <c>akka.smr.site</c> sends no hellos, but serves.</summary>
    public void ProbeSilentNodes(SiteState state)
    {
        foreach (var address in (state.Lease?.ObeyedBy ?? []).Where(address => !peers.IsUp(address, node.Facts.Now)))
            node.Emit(new SiteEffect.Probe(address));
    }

    /// <summary>Stops counting on a node that has had no site actor for longer than a start or a shutdown explains.</summary>
    public SiteState OnSiteMissing(SiteState state, string address)
    {
        var now = node.Facts.Now;
        _withoutSite.TryAdd(address, now);
        return now - _withoutSite[address] >= node.Settings.Timeout ? AgreementRules.Observe(state, address, isObeying: false) : state;
    }

    /// <summary>Takes the next step of a change of the terms, if one is due.</summary>
    public SiteState Advance(SiteState state)
    {
        if (state.Lease is null && !node.Settings.Lease.IsEnabled)
            return state;
        var votes = peers.Up(node.Facts.Now).ToDictionary(static address => address, address => peers.LastHelloOf(address)!.Vote);
        votes[peers.OwnAddress] = _rules.VoteOf(store.Stored);

        // A node that has just started cannot tell yet whether a silent node is down or has other settings.
        foreach (var address in node.Facts.Now - startedAt < node.Settings.Timeout ? peers.Listed : [])
            votes.TryAdd(address, null);
        return _rules.Advance(state, votes, node.Facts.RetiredVersion, node.Facts.UtcNow);
    }

    /// <summary>Adds this node's vote to a hello. The terms list all nodes, so they go only to a receiver that may lack them.</summary>
    public SiteHello Complete(SiteHello hello, string receiver)
    {
        var vote = _rules.VoteOf(store.Stored);
        if (!node.Facts.AreRolesBinding)
            vote = vote with { LeasedTerm = null };
        var lacksTerms = peers.LastHelloOf(receiver) is not { } last
            || last.Vote?.CurrentVersion < vote.CurrentVersion || last.Vote?.LatestVersion < vote.LatestVersion;
        if (peers.LastHelloOf(receiver) is { Vote: { } theirs } peer && peer.Site == hello.Site && theirs.Fingerprint != vote.Fingerprint)
            vote = vote with { Nodes = [.. node.Settings.Nodes.Select(static one => one.Address)] };
        return hello with { Vote = vote, Agreement = lacksTerms ? store.Stored?.Lease?.Agreement : null };
    }
}
