namespace Akka.Smr;

/// <summary>
/// Settings for executing a group's side effects; see <see cref="StateMachines.ReplicatedEffects.Run"/>. The leader's settings apply.
/// </summary>
public sealed record EffectOptions
{
    /// <summary>
    /// The type name of the actor that executes effects, such as "Bank.Outside, Bank". Used if the code specifies no actor. Empty for none.
    /// </summary>
    public string Actor { get; init; } = "";

    /// <summary>The maximum number of concurrent attempts; null for <c>auto</c>, which limits each type separately.</summary>
    internal int? MaxConcurrent { get; init; }

    /// <summary>An effect is given up after this many failed attempts on one leader, if the state machine handles that.</summary>
    internal int MaxAttempts { get; init; } = 10;

    /// <summary>An attempt fails if there is no reply within this time.</summary>
    internal TimeSpan AttemptTimeout { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The delay after the first failed attempt. It doubles with each further failure.</summary>
    internal TimeSpan RetryInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The maximum delay between two attempts.</summary>
    internal TimeSpan MaxRetryInterval { get; init; } = TimeSpan.FromMinutes(1);
}
