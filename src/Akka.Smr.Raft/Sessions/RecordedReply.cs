namespace Akka.Smr.Raft.Sessions;

/// <summary>A stored reply, which is returned again if its command is retried.</summary>
/// <param name="Session">The session of the command.</param>
/// <param name="Sequence">The command's sequence number in the session.</param>
/// <param name="Outcome">The command's outcome; never <see cref="CommandOutcome.NotRun"/>.</param>
/// <param name="Bytes">The reply, as encoded by the host.</param>
internal readonly record struct RecordedReply(Session Session, long Sequence, CommandOutcome Outcome, ReadOnlyMemory<byte> Bytes)
{
    /// <summary>
    /// The assumed overhead of a reply: objects, references and numbers. For small replies this is most of the memory, so a limit that
    /// ignored it would be ineffective. It affects eviction, so it must be the same on every replica.
    /// </summary>
    public const int OverheadBytes = 128;

    /// <summary>
    /// The assumed size of every failure; hosts keep their failures smaller. The text of an exception, and so its length, may differ
    /// between replicas. Counting the actual length would make replicas evict different replies.
    /// </summary>
    public const int FailureBytes = 4096 - OverheadBytes;

    /// <summary>The size that counts against <see cref="SessionOptions.MaxReplyBytes"/>.</summary>
    public long Cost => OverheadBytes + (long)(Outcome == CommandOutcome.Failed ? FailureBytes : Bytes.Length);
}
