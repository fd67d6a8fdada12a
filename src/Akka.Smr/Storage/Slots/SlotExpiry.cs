namespace Akka.Smr.Storage.Slots;

/// <summary>
/// Measures on this node's own clock how long each slot has not been renewed. It decides only when a slot is taken over: the
/// <see cref="Writing.SlotWriter"/> and the <see cref="SlotFence"/> make a takeover safe at any moment.
/// </summary>
internal sealed class SlotExpiry
{
    /// <summary>The time between two renewals.</summary>
    public static readonly TimeSpan RenewalInterval = TimeSpan.FromSeconds(2);

    /// <summary>A holder stops its replicas if no check has passed for this long, so that they do not disturb a successor.</summary>
    public static readonly TimeSpan SuspendAfter = TimeSpan.FromSeconds(10);

    /// <summary>The time without a renewal after which a slot is vacant.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    private readonly Dictionary<int, (long Claim, long Renewals, bool IsReleased, TimeSpan Since)> _seen = [];

    // The latest holder of each slot that was seen to write, and the one before it.
    private readonly SortedDictionary<int, (string Latest, string? Former)> _writers = [];

    /// <summary>The addresses of recent holders that have written to a slot while this node watched it.</summary>
    public IEnumerable<string> SeenWriters => _writers.Values.SelectMany(static one => new[] { one.Latest, one.Former }).OfType<string>();

    /// <summary>Returns the view with all that follows from the earlier views of its slot.</summary>
    public SlotView Observe(SlotView view, TimeSpan now)
    {
        if (view.Claim is not { } claim)
            return view;
        var isKnown = _seen.TryGetValue(view.Slot, out var seen);
        var isRenewed = view.Renewals > seen.Renewals || (view.IsReleased && !seen.IsReleased);
        var latest = _writers.GetValueOrDefault(view.Slot).Latest;
        var wasActive = latest == claim.Address;
        if (isKnown && seen.Claim == claim.Number && !isRenewed)
            return view with { IsActive = wasActive, UnchangedFor = now - seen.Since, IsExpired = now - seen.Since >= Timeout };
        _seen[view.Slot] = (claim.Number, view.Renewals, view.IsReleased, now);
        if (isKnown && !wasActive)
            _writers[view.Slot] = (claim.Address, latest);
        return view with { IsActive = isKnown || wasActive };
    }

    /// <summary>Starts all measurements again, because the holders may have been unable to reach the database too.</summary>
    public void Reset() => _seen.Clear();
}
