using Akka.Event;
using Akka.Smr.Replicas.Membership;
using Akka.Smr.Runtime;

namespace Akka.Smr.Replicas;

/// <summary>To a replica: its group counts it no more, and its node goes on without it. What it has stored stays, until it is erased.</summary>
internal sealed record DeactivateReplica : ILocalMessage
{
    public static DeactivateReplica Instance { get; } = new();
}

/// <summary>To a replica that has gone away: the group is to have it again.</summary>
/// <param name="Settings">Complete and checked.</param>
internal sealed record ReactivateReplica(GroupSettings Settings) : ILocalMessage;

/// <summary>To a replica: where the members are now, says somebody who knows better than the list that it has begun with.</summary>
internal sealed record UpdateMemberAddresses(IReadOnlyList<MemberAddress> Members) : ILocalMessage;

/// <content>
/// Replicas that go from node to node. The actor stays, without a life, and sends everybody away who still asks here: Akka.Remote goes on delivering to an
/// actor that has ended when another one has taken its path.
/// </content>
internal sealed partial class ReplicaActor
{
    private void Depart()
    {
        LetLifeGo();
        _host.Health.Recover();
        _host.Log.Info("Group {0}: member {1} has gone from this node.", _settings.Name, _settings.NodeName);
        Become(Stopped);
    }

    private void Arrive(GroupSettings settings)
    {
        LetLifeGo();
        _host.Metrics.Dispose();
        _settings = settings;
        _host = new ReplicaContext(Context, settings, _host.Calls);
        _otherGroups = new DuplicateGroupDetector(_host, detail => EndLife(ReplicaFault.TwoGroups, detail));
        _expected = null;

        // The life before may still be on its way to end.
        _isRested = true;
        Become(Resting);
        if (_dying.Count == 0)
            BeginLife();
    }
}
