namespace Akka.Smr.Protocol.Records;

/// <summary>What is to be done with a feed.</summary>
internal enum FeedAction : byte
{
    /// <summary>Begins a subscription at the first event that is left, unless there is one of this name. Answered with how far it has come.</summary>
    Subscribe = 1,

    /// <summary>A subscription has passed an event and all before it. It never goes back. Answered with how far it has come.</summary>
    Commit = 2,

    /// <summary>Forgets a subscription.</summary>
    Unsubscribe = 3,

    /// <summary>Lets go of the chunks up to an event. The leader asks for it.</summary>
    Trim = 4,
}

/// <summary>
/// A command that every state machine handles without declaring it: so it takes the way of all commands, by sessions, and past members of a
/// version that could not run it.
/// </summary>
/// <param name="Action">What.</param>
/// <param name="Subscription">Whose; empty for nobody's.</param>
/// <param name="Sequence">Up to which event.</param>
internal sealed record FeedCommand(FeedAction Action, string Subscription, long Sequence);
