namespace Akka.Smr.Byzantine.Consensus;

/// <summary>An event for <see cref="Tendermint.Step"/>.</summary>
internal closed record CoreInput
{
    /// <summary>The host has something to order. Until this or a sign that peers have, the core signs nothing.</summary>
    public sealed record WorkArrived : CoreInput;

    /// <summary>A message from the authenticated validator at this position.</summary>
    public sealed record Received(int From, Message Message) : CoreInput;

    /// <summary>The record of the last <see cref="CoreEffect.Store"/> is durable.</summary>
    public sealed record Stored : CoreInput;

    /// <summary>Sent at a fixed interval while the height is undecided.</summary>
    public sealed record RepeatDue : CoreInput;

    public sealed record TimedOut(int Round, Phase Phase) : CoreInput
    {
        /// <summary>
        /// Returns the delay, which grows with the round until it exceeds the network's. The last phase outlasts the one before, so that a
        /// lock taken just before the prevote timeout reaches the next proposer.
        /// </summary>
        public TimeSpan Delay(TimeSpan first) =>
            first * (1 + (Round / 2.0)) * Phase switch { Phase.Propose => 1, Phase.Prevote => 0.25, _ => 0.5 };
    }
}
