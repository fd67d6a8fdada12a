using Akka.Smr.Raft.Log;

namespace Akka.Smr.Storage.Slots;

/// <summary>The newest claims of all slots, as a <see cref="SlotFence"/> saw them in its last check that has passed. Thread-safe.</summary>
internal sealed class NewestClaims
{
    private const long Held = -1;

    private long _timeline;
    private volatile Check _last = new(Held, 0);

    /// <summary>The timeline on which checks pass; null while none may. Only the slot's keeper sets it.</summary>
    public long? Timeline
    {
        get => Volatile.Read(ref _timeline) is not Held and var timeline ? timeline : null;
        set => Volatile.Write(ref _timeline, value ?? Held);
    }

    /// <summary>
    /// Zero before the first check on the current timeline. It differs between timelines, because a check on a former primary cannot show
    /// that a member has no successor on the new one.
    /// </summary>
    public ulong Fingerprint =>
        _last is { Fingerprint: not 0 } last && last.Timeline == Timeline ? last.Fingerprint + (ulong)last.Timeline : 0;

    public void OnChecked(long timeline, ulong fingerprint) => _last = new Check(timeline, fingerprint);

    /// <summary>
    /// Hashes the stored claims. Their numbers alone would not do: they are equal in the databases of two sites, and may repeat after a
    /// failover. The bytes have the holder's random process id.
    /// </summary>
    public static ulong FingerprintOf(IEnumerable<(long Number, byte[] Bytes)> claims) =>
        claims.Aggregate(0UL, static (hash, claim) => EntryHash.OfBytes(hash + (ulong)claim.Number, claim.Bytes));

    private sealed record Check(long Timeline, ulong Fingerprint);
}
