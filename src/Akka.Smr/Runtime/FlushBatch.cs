namespace Akka.Smr.Runtime;

/// <summary>
/// Ends a batch without a timer. An actor sends it to itself with the first item, so the batch includes all that was in the mailbox then.
/// </summary>
internal sealed record FlushBatch : ILocalMessage
{
    public static FlushBatch Instance { get; } = new();
}
