namespace Akka.Smr.Raft.Messages;

/// <summary>Tells the target of a leadership transfer to start a forced election immediately, without a pre-vote (§3.10).</summary>
internal sealed record TimeoutNow : Message
{
    /// <inheritdoc />
    public override string ToString() => "TimeoutNow";
}
