using Akka.Actor;

namespace Akka.Smr.Runtime.Timers;

/// <summary>
/// Limits the rate at which the starting groups of a node together repeat their messages. Otherwise the retries of a thousand groups take
/// the CPU time that the groups need to start. A few groups never exhaust the budget. Thread-safe.
/// </summary>
internal sealed class RetryBudget : IExtension
{
    /// <summary>The number of retries that are not postponed after an idle period.</summary>
    public const int Burst = 128;

    /// <summary>The time between retries once the burst is used up.</summary>
    public static readonly TimeSpan Spacing = TimeSpan.FromMilliseconds(25);

    private readonly object _lock = new();
    private TimeSpan _reservedUntil = TimeSpan.MinValue;

    public static RetryBudget Of(ActorSystem system) => PerSystem.Get(system, static _ => new RetryBudget());

    /// <summary>Reserves one retry, and returns its delay.</summary>
    /// <param name="now">The monotonic clock.</param>
    /// <param name="wanted">The shortest delay.</param>
    /// <param name="limit">The retry is not postponed beyond this delay, even if that exceeds the rate.</param>
    public TimeSpan Reserve(TimeSpan now, TimeSpan wanted, TimeSpan limit) => Max(wanted, TakeSlot(now, limit) ?? limit);

    /// <summary>Reserves an optional message if it may be sent now.</summary>
    public bool TryReserve(TimeSpan now) => TakeSlot(now, TimeSpan.Zero) is not null;

    private static TimeSpan Max(TimeSpan left, TimeSpan right) => left > right ? left : right;

    /// <summary>Takes the next free slot and returns the time until it, which may be negative; null if that exceeds the limit.</summary>
    private TimeSpan? TakeSlot(TimeSpan now, TimeSpan limit)
    {
        lock (_lock)
        {
            var slot = Max(_reservedUntil, now - (Burst * Spacing)) + Spacing;
            if (slot - now > limit)
                return null;
            _reservedUntil = slot;
            return slot - now;
        }
    }
}
