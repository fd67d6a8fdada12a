namespace Akka.Smr.Storage.Slots;

/// <summary>
/// Decides when a holder whose replicas have failed releases its slot. The fault may recur on every node. So each spare gets one chance,
/// and then the holder keeps the slot, where the status shows the fault.
/// </summary>
internal sealed class FailedHolderRule
{
    /// <summary>The time for which a replica may try to recover by itself.</summary>
    public static readonly TimeSpan RecoveryTime = TimeSpan.FromSeconds(10);

    private List<string> _offered = [];
    private TimeSpan? _failedSince;
    private TimeSpan _claimsAt;

    /// <summary>Returns false while a released slot is left to the spares.</summary>
    public bool MayClaim(TimeSpan now) => now >= _claimsAt;

    /// <summary>Records the state of the replicas. Returns true if the holder is to release its slot now.</summary>
    public bool Observe(bool hasFailed, List<string> spares, TimeSpan now)
    {
        _failedSince = hasFailed ? _failedSince ?? now : null;
        var hasLasted = now - _failedSince >= RecoveryTime;
        if (!hasLasted || spares.TrueForAll(_offered.Contains))
            return false;
        _offered = [.. _offered.Union(spares)];
        _failedSince = null;
        _claimsAt = now + SlotExpiry.Timeout;
        return true;
    }
}
