using Akka.Smr.Runtime;

namespace Akka.Smr.Protocol.Messages;

/// <summary>
/// Notifies proxies of the current leader. A replica sends it to its node's proxy, and to the proxies that it has rejected since it last
/// knew a leader, so that they need not wait for their backoff after an election. The notification with the highest term wins.
/// </summary>
/// <param name="Group">The group's name.</param>
/// <param name="Term">The leader's term.</param>
/// <param name="Leader">The address of the leader's node.</param>
/// <param name="LeaderName">The leader's member name; null if it is not known.</param>
internal sealed record LeaderKnown(string Group, long Term, string Leader, string? LeaderName) : ISmrMessage;

/// <summary>Subscribes a node's proxy to the <see cref="LeaderKnown"/> notifications of the local replica.</summary>
internal sealed record WatchLeaders : ILocalMessage
{
    public static WatchLeaders Instance { get; } = new();
}
