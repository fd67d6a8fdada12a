namespace Akka.Smr;

/// <summary>How a group's calls to the outside are made: see <see cref="StateMachines.ReplicatedEffects.Run"/>. They hold for the node that leads.</summary>
public sealed record EffectOptions
{
    /// <summary>The type of the actor that does what is to be done, as in "Bank.Outside, Bank", if none is named by code; empty for none.</summary>
    public string Actor { get; init; } = "";

    /// <summary>The most calls that are under way at once. Others wait, in order.</summary>
    public int MaxConcurrent { get; init; } = 16;

    /// <summary>After so many failed attempts in a row by one leader a call is given up.</summary>
    public int MaxAttempts { get; init; } = 10;

    /// <summary>An attempt without an answer for so long has failed.</summary>
    public TimeSpan AttemptTimeout { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The wait after a first failed attempt; it doubles with each further one.</summary>
    public TimeSpan RetryInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The longest wait between two attempts.</summary>
    public TimeSpan MaxRetryInterval { get; init; } = TimeSpan.FromMinutes(1);
}
