using Akka.Smr.Storage.PostgreSql;
using Akka.Smr.Storage.Slots.Failover;
using Akka.Smr.Storage.Slots.Writing;

namespace Akka.Smr.Storage.Slots;

/// <summary>
/// The transactions of a group's slots that Akka.Persistence cannot express. Every call ends within a timeout of its own. After a failure,
/// its transaction may have committed, or may still commit.
/// </summary>
internal interface ISlotDatabase
{
    /// <summary>
    /// Fails with the remedy unless one transaction can change the slots, the journal and the snapshot store. It must have succeeded before
    /// any other call, and costs nothing afterwards.
    /// </summary>
    Task Connect();

    /// <summary>
    /// Returns a new object whose calls fail on any other timeline, or on none if it is zero. Reads of a position and of the newest claims
    /// then throw <see cref="OtherTimelineException"/>.
    /// </summary>
    ISlotDatabase On(long timeline);

    /// <summary>Describes the primary, on any timeline. The id of that has no stamp.</summary>
    Task<ServerState> ReadServer();

    /// <summary>Describes the point to which the server was restored. Returns null after any failover, and if it cannot tell.</summary>
    Task<string?> ReadRestoreTarget();

    /// <summary>Returns how far the standbys have followed the primary.</summary>
    Task<ReplicationState> ReadReplication();

    /// <summary>Runs a query for the claims, or on the snapshot store.</summary>
    Task<Loaded> Read(SlotQuery query);

    /// <summary>Replaces the snapshot of an id with the next one. Fails if it has that number or a higher one.</summary>
    Task Replace(SnapshotRow row);

    /// <summary>Deletes all snapshots of some ids, which have no spaces.</summary>
    Task DeleteSnapshots(IReadOnlyList<string> ids);

    /// <summary>
    /// Inserts a claim under the group's lock, and fails if a slot has a newer claim than the surveyed one. It also replaces the slot's
    /// position with the claim's first one.
    /// </summary>
    /// <param name="claim">The claim.</param>
    /// <param name="surveyed">The persistence ids of all slots in order, each with the number of its newest claim, or zero.</param>
    Task Claim(StoredClaim claim, IReadOnlyList<(string Id, long Number)> surveyed);

    /// <summary>Returns the newest claim of each slot at one moment. An unused slot has the number zero, and no bytes.</summary>
    Task<(long Number, byte[] Bytes)[]> ReadNewestClaims(IReadOnlyList<string> ids);

    /// <summary>Raises the claim's position and applies the changes in order, in one transaction. Fails at another position.</summary>
    Task Commit(StoredClaim claim, SlotBatch batch);

    /// <summary>Returns the slot's position; null if it has none with the bytes of this claim.</summary>
    Task<long?> ReadPosition(StoredClaim claim);

    /// <summary>Runs a query. Fails unless the slot then still has a position of this claim, and at least the confirmed one.</summary>
    Task<Loaded> Load(StoredClaim claim, long confirmed, SlotQuery query);
}
