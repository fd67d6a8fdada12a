namespace Akka.Smr.Byzantine.Consensus;

/// <summary>An instruction from the core to its host.</summary>
internal closed record CoreEffect
{
    public sealed record Store(VoteRecord Record) : CoreEffect;

    /// <summary>Sends a message to all other validators. It may be lost.</summary>
    public sealed record Broadcast(Message Message) : CoreEffect;

    /// <summary>Starts a timer, which may replace an earlier one of the same phase.</summary>
    public sealed record Schedule(CoreInput.TimedOut Timeout) : CoreEffect;

    /// <summary>Ends the height. The host must offer the decision to validators that lack it.</summary>
    public sealed record Decide(Certified Decision) : CoreEffect;

    /// <summary>Reports two votes of one signer that differ only in their value. At most once for each signer.</summary>
    public sealed record Accuse(Vote First, Vote Second) : CoreEffect;
}
