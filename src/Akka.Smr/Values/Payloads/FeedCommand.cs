using Akka.Smr.Runtime;

// The namespace must not change: a group names the types that it handles to the proxies of other releases.
namespace Akka.Smr.Protocol.Records;

/// <summary>The operations on a feed, and on the work that a replicated actor has set aside.</summary>
[ExtensionApi]
internal enum FeedAction : byte
{
    /// <summary>
    /// Creates a subscription at the oldest retained event, unless one with this name exists. The reply is the subscription's position.
    /// </summary>
    Subscribe = 1,

    /// <summary>Advances a subscription past an event. The position never moves back. The reply is the subscription's position.</summary>
    Commit = 2,

    /// <summary>Deletes a subscription.</summary>
    Unsubscribe = 3,

    /// <summary>Deletes the chunks up to an event. The leader submits this.</summary>
    Trim = 4,

    /// <summary>Runs all work that is set aside once more. The reply is its count.</summary>
    RetryWork = 5,

    /// <summary>Deletes all work that is set aside. The reply is its count.</summary>
    DiscardWork = 6,
}

/// <summary>
/// A built-in command that every state machine handles without declaring it. It takes the same path as user commands, including sessions
/// and the check that all members support it.
/// </summary>
/// <param name="Action">The operation.</param>
/// <param name="Subscription">The name of the subscription; empty for none.</param>
/// <param name="Sequence">The sequence number up to which the operation applies.</param>
[ExtensionApi]
internal sealed record FeedCommand(FeedAction Action, string Subscription, long Sequence);
