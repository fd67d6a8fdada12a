using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines.Scheduling;

/// <summary>
/// Keeps the command of a timer, or the result of an effect, whose handler has thrown or timed out. The logged failure consumes the work,
/// and its change starts the work again, for a retry or for an operator.
/// </summary>
[ExtensionApi]
internal interface IWorkKeeper
{
    /// <summary>Returns what becomes of a failed command; null if its failure loses nothing. Thread-safe, and runs no user code.</summary>
    KeptWork? Keep(object command, FailedAttempt attempt);

    /// <summary>Sets aside the work of a command whose draft is <see cref="Decisions.DecisionDraft.Unfinished"/>.</summary>
    KeptWork SetAside(object command, object prepared, FailedAttempt attempt);

    /// <summary>Returns the speculation after a <see cref="KeptWork.Change"/>.</summary>
    object SpeculationAfter(object prepared, byte[] change);
}

/// <summary>One failure of a timer's command or an effect's result.</summary>
/// <param name="Command">The serialized command.</param>
/// <param name="Reason">The text of the failure.</param>
/// <param name="Seed">The seed of its decision.</param>
/// <param name="UtcTicks">The time of its decision.</param>
[ExtensionApi]
internal sealed record FailedAttempt(ReadOnlyMemory<byte> Command, string Reason, ulong Seed, long UtcTicks)
{
    /// <summary>True if the handler has never returned, so that a retry would block another leader.</summary>
    public bool IsStuck { get; init; }

    /// <summary>The serialized effect that the command answers, and its idempotency key; null if no such effect is pending.</summary>
    public (ReadOnlyMemory<byte> Message, string Key)? Effect { get; init; }
}

/// <summary>The next step for failed work.</summary>
/// <param name="Change">The change of the failed decision.</param>
/// <param name="Description">A sentence for the log and the status.</param>
[ExtensionApi]
internal sealed record KeptWork(byte[] Change, string Description);
