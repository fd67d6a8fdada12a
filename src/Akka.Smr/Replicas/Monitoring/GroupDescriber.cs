using Akka.Smr.Protocol.Messages;
using Akka.Smr.Replicas.Tables;
using Akka.Smr.Replicas.Upgrades;
using Akka.Smr.Replicas.Zones;
using Akka.Smr.Transport.Batching;
using Akka.Smr.Values.Names;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Replicas.Monitoring;

/// <summary>Tells proxies about the group: its members, its leader and the messages that it handles.</summary>
internal sealed class GroupDescriber(
    IReplicaIncarnation incarnation, VersionNegotiator versions, ReplicaTables tables, LeaderZoneDriver zone) : ReplicaComponent
{
    private readonly ReplicaContext _host = incarnation.Host;

    /// <summary>The types that the active version of the state machine handles.</summary>
    public IReadOnlyList<HandledType> Handled { get; set; } = [];

    public override void Register(ComponentRoutes routes)
    {
        routes.On<DescribeGroup>(
            _ => MessageBatcher.Of(_host.Context.System).Tell(_host.Sender, Describe(), _host.Me),
            when: request => request.Group == _host.Settings.Name);
        routes.On<WatchLeaders>(_ => _host.Replies.SubscribeLocalProxy(_host.Sender, incarnation.Leader));
    }

    /// <summary>Sends a changed description to the proxy on this node.</summary>
    public void NotifyLocalProxy() => _host.Replies.NotifyLocalProxy(Describe());

    /// <summary>Describes the group for proxies.</summary>
    private GroupDescription Describe()
    {
        // Use the observed addresses, which may not be in the configuration yet.
        var members = incarnation.Core.Configuration is { } configuration && !_host.IsSpare ? configuration.Members.ToArray() : [];
        var addresses = incarnation.IsCopy
            ? [.. _host.SiteMembers.Select(static member => member.Address)]
            : members.Select(member => member.Identity == incarnation.Self ? _host.Address : _host.Peers.AddressForProxies(member.Identity))
                .OfType<string>().ToList();
        return new GroupDescription(
            _host.Settings.Name, versions.IsCatchingUp ? [] : Handled, addresses, _host.IsSpare ? null : incarnation.Leader?.Leader,
            _host.Settings.MaxCommandBytes)
        {
            MayLag = versions.MayLag,
            PayloadFormat = PayloadFormatVersion.Second,
            WindowCommands = incarnation.Core.Configuration?.Sessions?.WindowCommands ?? 0,
            Zone = ReportZone(),
            Region = _host.Settings.Region,
        };
    }

    private ZoneReport? ReportZone() => zone.Report(hasState: Handled.Count > 0 && !versions.IsCatchingUp && !tables.AreUnusable);
}
