using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Sites.Core;

/// <summary>Tells other nodes the state of a node that has read its store.</summary>
internal sealed class HelloSender(NodeContext node, SitePeers peers, AgreementKeeper agreement, RestartGuard guard)
{
    private SiteState State => node.State!;

    public void SendToAll(bool isStarting)
    {
        var hello = Create(isStarting);
        foreach (var address in peers.Listed)
            node.Emit(new SiteEffect.Send(address, Complete(hello, address)));
    }

    public void Reply(SiteSender to, bool isStarting) =>
        node.Emit(new SiteEffect.Reply(to, Complete(Create(isStarting) with { IsReply = true }, to.Address)));

    private SiteHello Complete(SiteHello hello, string address) =>
        agreement.Complete(peers.LacksWaivers(address, hello.WaiversNumber) ? hello with { Waivers = State.Waivers } : hello, address);

    private SiteHello Create(bool isStarting)
    {
        var (groups, regions) = GroupOwners.Of(node.Facts.Local.Replicas.Values);
        return new SiteHello(node.Settings.Name, State.Record, groups, regions)
        {
            EntryVersion = node.Setup.Level,
            SupportedLevel = node.Setup.Level < FeatureLevels.Newest ? FeatureLevels.Newest : null,
            SentAt = State.Record.HasNoStandby ? node.Facts.UtcNow : null,
            WaiversNumber = State.Waivers?.Number ?? 0,
            IsStarting = isStarting,
            IsUnconfirmed = guard.IsUnconfirmed,
            IsOtherSiteSilent = State.IsOtherSiteSilent,
            Held = State.Record.RoleOf(node.Settings.Name) == SiteRole.Primary ? State.Inventory?.Held : null,
        };
    }
}
