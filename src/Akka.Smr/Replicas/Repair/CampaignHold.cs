using Akka.Actor;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Storage.Snapshots;

namespace Akka.Smr.Replicas.Repair;

/// <summary>Keeps a restarted replica from campaigning until it has read its snapshot; see <see cref="Input.CampaignHeld"/>.</summary>
internal sealed class CampaignHold(IReplicaIncarnation incarnation, IActorRef store, SnapshotMeta? stored) : ReplicaComponent
{
    // The marker of a state on disk is never read, and corrupt tables are copied without discarding the log.
    private bool _isHeld = incarnation is { Host.Settings.Repair: true, IsWitness: false, Core.Configuration.Members.Length: > 1 }
        && stored is { Length: > 0, Id.Index.Value: > 0 } && !TableMarker.Is(stored);

    public override void Register(ComponentRoutes routes)
    {
        routes.From<SnapshotVerified>(store, _ => Release());
        if (_isHeld)
            store.Tell(new ReportVerification(), incarnation.Host.Me);
    }

    public override void OnStarted()
    {
        if (_isHeld)
            incarnation.Step(Input.CampaignHeld(true));
    }

    private void Release()
    {
        if (_isHeld)
            incarnation.Step(Input.CampaignHeld(false));
        _isHeld = false;
    }
}
