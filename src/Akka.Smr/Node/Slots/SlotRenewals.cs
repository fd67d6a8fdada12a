using Akka.Actor;
using Akka.Smr.Storage.Slots;
using Akka.Smr.Storage.Slots.Failover;
using Akka.Smr.Storage.Snapshots;

namespace Akka.Smr.Node.Slots;

/// <summary>The part of a <see cref="SlotTenure"/> that stores its renewals, one at a time, and at last its release.</summary>
/// <param name="store">The keeper's client of the snapshot store.</param>
/// <param name="describeCluster">Describes this node's Akka cluster.</param>
internal sealed class SlotRenewals(SnapshotStoreClient store, Func<ClusterNote> describeCluster)
{
    private long _count;
    private bool _isSaving;
    private Action? _release;

    /// <summary>Stores the next renewal, unless one is in progress.</summary>
    /// <param name="claim">The claim.</param>
    /// <param name="witness">The claims that this node has seen.</param>
    /// <param name="writer">The claim's writer; null while it takes no requests.</param>
    public void Renew(StoredClaim claim, WitnessNote witness, IActorRef? writer)
    {
        if (_isSaving)
            return;
        _isSaving = true;
        store.Save(claim.Id, claim.Number, SlotRecords.Renewal(++_count, describeCluster(), witness), OnRenewed, writer);
    }

    /// <summary>Stores the release after a renewal in progress, which would overwrite it.</summary>
    public void Release(StoredClaim claim, WitnessNote witness, IActorRef? writer, Action done)
    {
        _release = () => store.Save(claim.Id, claim.Number, SlotRecords.Release(describeCluster(), witness), _ => done(), writer);
        if (!_isSaving)
            _release();
    }

    /// <summary>Deletes the renewals of the claims before this one. If that fails, the next claim covers them too.</summary>
    public void DeleteBefore(StoredClaim claim)
    {
        if (claim.Number > 1)
            store.DeleteUpTo(claim.Id, claim.Number - 1, static _ => { });
    }

    private void OnRenewed(StoreOutcome outcome)
    {
        _isSaving = false;
        _release?.Invoke();
    }
}
