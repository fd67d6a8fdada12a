namespace Akka.Smr.Aggregates;

/// <summary>
/// The settings of the transactions that a node starts. A transaction across regions uses the shortest timeout and the longest wait.
/// </summary>
internal sealed record TransactionSettings
{
    /// <summary>The time that a transaction has to get all its locks. After that it is rejected, and has no effect.</summary>
    public TimeSpan LockTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>
    /// The delay of the answer to a committed transaction. If no two clocks differ by more, every transaction that starts after the answer
    /// gets a greater stamp. Zero for no delay.
    /// </summary>
    public TimeSpan CommitWait { get; init; }

    /// <summary>The largest valid value of both settings.</summary>
    internal static TimeSpan Limit => TimeSpan.FromMinutes(1);
}
