using System.Text;
using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.Replicas.Upgrades;

/// <summary>
/// Rejects the commands and queries of proxies of a release before <see cref="FeatureLevels.Previous"/>, which may be unable to read the
/// replies.
/// </summary>
internal sealed class OutdatedProxies(IReplicaIncarnation incarnation)
{
    // A node that is forgotten is reported again.
    private const int MaxReported = 4096;

    private readonly ReplicaContext _host = incarnation.Host;
    private readonly HashSet<Address> _reported = [];

    /// <summary>Handles a batch from such a proxy. Returns false if it must be handled like any other.</summary>
    public bool TryReject(object batch, IReadOnlyList<Request> requests)
    {
        // The proxies of a group whose other members are outdated too must still find their leader.
        var isRedirected = batch is CommandBatch && incarnation.Role != RoleKind.Leader;
        if (isRedirected || _host.Health.Fault == ReplicaFault.UnsupportedUpgrade)
            return false;

        var proxy = _host.Sender;
        var reason = FeatureLevels.DescribeOutdatedProxy(proxy.Path.Address.ToString());
        if (_reported.Count == MaxReported)
            _reported.Clear();
        if (_reported.Add(proxy.Path.Address))
            _host.Announce(LogLevel.WarningLevel, reason);
        var text = Encoding.UTF8.GetBytes(reason);
        foreach (var request in requests)
        {
            var reply = new Reply(request.Id, ReplyKind.Invalid, EntryId.Zero, RefusalReason.None, text);
            _host.Replies.Add(proxy, reply with { Code = ReasonCode.LowFeatureLevel });
        }

        _host.Replies.Send(incarnation.Leader);
        return true;
    }
}
