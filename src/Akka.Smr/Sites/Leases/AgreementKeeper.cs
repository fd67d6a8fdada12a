using Akka.Actor;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime;
using Akka.Smr.Storage.Ownership;

namespace Akka.Smr.Sites.Leases;

/// <summary>Connects the <see cref="AgreementRules"/> to a site actor's store, peers and lease.</summary>
internal sealed class AgreementKeeper(IActorContext context, SiteContext site, SitePeers peers, SiteStore store)
{
    private readonly AgreementRules _rules = new(site.Settings, peers.OwnAddress);
    private readonly TimeSpan _startedAt = context.System.Scheduler.MonotonicClock;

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
        foreach (var address in (state.Lease?.ObeyedBy ?? []).Where(address => !peers.IsUp(address)))
            context.ActorSelection($"{address}/system/{GroupPaths.Site}").Tell(new Identify(address), context.Self);
    }

    /// <summary>Stops counting on a node that has had no site actor for longer than a start or a shutdown explains.</summary>
    public SiteState OnProbed(SiteState state, ActorIdentity answer)
    {
        if (answer is not { Subject: null, MessageId: string address } || context.Sender.Path.Address.ToString() != address)
            return state;
        var now = context.System.Scheduler.MonotonicClock;
        _withoutSite.TryAdd(address, now);
        return now - _withoutSite[address] >= site.Settings.Timeout ? AgreementRules.Observe(state, address, isObeying: false) : state;
    }

    /// <summary>Takes the next step of a change of the terms, if one is due.</summary>
    public SiteState Advance(SiteState state)
    {
        if (state.Lease is null && !site.Settings.Lease.IsEnabled)
            return state;
        var votes = peers.Up.ToDictionary(static address => address, address => peers.LastHelloOf(address)!.Vote);
        votes[peers.OwnAddress] = _rules.VoteOf(store.Stored);

        // A node that has just started cannot tell yet whether a silent node is down or has other settings.
        foreach (var address in context.System.Scheduler.MonotonicClock - _startedAt < site.Settings.Timeout ? peers.Listed : [])
            votes.TryAdd(address, null);
        return _rules.Advance(state, votes, site.Lease!.RetiredVersion, context.System.Scheduler.Now);
    }

    /// <summary>Adds this node's vote to a hello. The terms list all nodes, so they go only to a receiver that may lack them.</summary>
    public SiteHello Complete(SiteHello hello, string receiver)
    {
        var vote = _rules.VoteOf(store.Stored);
        if (!StoredRoles.Of(context.System).AreBinding)
            vote = vote with { LeasedTerm = null };
        var lacksTerms = peers.LastHelloOf(receiver) is not { } last
            || last.Vote?.CurrentVersion < vote.CurrentVersion || last.Vote?.LatestVersion < vote.LatestVersion;
        if (peers.LastHelloOf(receiver) is { Vote: { } theirs } peer && peer.Site == hello.Site && theirs.Fingerprint != vote.Fingerprint)
            vote = vote with { Nodes = [.. site.Settings.Nodes.Select(static node => node.Address)] };
        return hello with { Vote = vote, Agreement = lacksTerms ? store.Stored?.Lease?.Agreement : null };
    }
}
