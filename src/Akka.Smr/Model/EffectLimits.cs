namespace Akka.Smr.StateMachines;

/// <summary>
/// The limits of one type of effect. Each replaces the key of that name in the settings' section <c>effects</c>, and null keeps that key.
/// They apply to each replicated actor, and to each shard of a region.
/// </summary>
public sealed class EffectLimits
{
    private static readonly TimeSpan Shortest = TimeSpan.FromMilliseconds(10);

    /// <summary>The maximum number of concurrent attempts, 1 to 10,000.</summary>
    public int? MaxConcurrent
    {
        get;
        set => field = Between(value, 1, 10_000, nameof(MaxConcurrent));
    }

    /// <summary>The number of failed attempts after which the effect is given up, or the health is degraded. 1 to 1,000,000.</summary>
    public int? MaxAttempts
    {
        get;
        set => field = Between(value, 1, 1_000_000, nameof(MaxAttempts));
    }

    /// <summary>The time after which an attempt is cancelled and counts as failed, 10 ms to 7 days.</summary>
    public TimeSpan? AttemptTimeout
    {
        get;
        set => field = Between(value, Shortest, TimeSpan.FromDays(7), nameof(AttemptTimeout));
    }

    /// <summary>The delay after the first failed attempt, 10 ms to 1 day. It doubles with each further failure.</summary>
    public TimeSpan? RetryInterval
    {
        get;
        set => field = Between(value, Shortest, TimeSpan.FromDays(1), nameof(RetryInterval));
    }

    /// <summary>The maximum delay between two attempts, 10 ms to 1 day. By default it is at least <see cref="RetryInterval"/>.</summary>
    public TimeSpan? MaxRetryInterval
    {
        get;
        set => field = Between(value, Shortest, TimeSpan.FromDays(1), nameof(MaxRetryInterval));
    }

    internal EffectOptions ApplyTo(EffectOptions group) => group with
    {
        MaxConcurrent = MaxConcurrent ?? group.MaxConcurrent,
        MaxAttempts = MaxAttempts ?? group.MaxAttempts,
        AttemptTimeout = AttemptTimeout ?? group.AttemptTimeout,
        RetryInterval = RetryInterval ?? group.RetryInterval,
        MaxRetryInterval = MaxRetryInterval ?? (RetryInterval > group.MaxRetryInterval ? RetryInterval.Value : group.MaxRetryInterval),
    };

    private static T? Between<T>(T? value, T min, T max, string name)
        where T : struct, IComparable<T> =>
        value is { } set && (set.CompareTo(min) < 0 || set.CompareTo(max) > 0)
            ? throw new ArgumentOutOfRangeException(name, $"An effect's {name} must be between {min} and {max}, but was {set}.")
            : value;
}
