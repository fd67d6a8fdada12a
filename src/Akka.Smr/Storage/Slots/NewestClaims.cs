using Akka.Smr.Raft.Log;

namespace Akka.Smr.Storage.Slots;

/// <summary>The newest claims of all slots, as a <see cref="SlotFence"/> saw them in its last check that has passed. Thread-safe.</summary>
internal sealed class NewestClaims
{
    private ulong _fingerprint;

    /// <summary>Zero before the first check, and if a check reads only the node's own slot.</summary>
    public ulong Fingerprint
    {
        get => Volatile.Read(ref _fingerprint);
        set => Volatile.Write(ref _fingerprint, value);
    }

    /// <summary>
    /// Hashes the stored claims. Their numbers alone would not do: they are equal in the databases of two sites, and may repeat after a
    /// failover. The bytes have the holder's random process id.
    /// </summary>
    public static ulong FingerprintOf(IEnumerable<(long Number, byte[] Bytes)> claims) =>
        claims.Aggregate(0UL, static (hash, claim) => EntryHash.OfBytes(hash + (ulong)claim.Number, claim.Bytes));
}
