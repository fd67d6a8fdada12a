using Akka.Smr.Protocol.Serialization;

namespace Akka.Smr.Storage.Slots;

/// <summary>
/// A claim as the database has it. The <i>position</i> of its writer is the sequence number of one row in the snapshot store, which has the
/// claim's bytes. A counter in a row with a fixed key would get slower with every batch while a long transaction, such as a dump, runs.
/// </summary>
/// <param name="Id">The persistence id of the slot's claims and renewals.</param>
/// <param name="PositionId">The persistence id of the slot's position.</param>
/// <param name="Number">See <see cref="SlotClaim.Number"/>.</param>
/// <param name="Bytes">The payload.</param>
internal sealed record StoredClaim(string Id, string PositionId, long Number, byte[] Bytes)
{
    /// <summary>The size of each claim's own range of positions.</summary>
    public const long Positions = 1_000_000_000_000;

    public long FirstPosition => Number * Positions;

    public static StoredClaim Of(GroupSettings settings, int slot, SlotClaim claim) => new(
        SlotRecords.IdOf(settings, slot), SlotRecords.PositionIdOf(settings, slot), claim.Number,
        StorageEnvelope.Write(SlotRecords.Of(claim)));
}
