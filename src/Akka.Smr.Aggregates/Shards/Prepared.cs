using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.StateMachines.Decisions;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// A speculation: the aggregate's record before a command and after it. Null stands for an aggregate that does not exist.
/// </summary>
internal sealed record Prepared(AggregateRecord? Before, AggregateRecord? After)
{
    /// <summary>The speculation that stands for the applied record, which has not been read.</summary>
    public static Prepared Unread { get; } = new(null, null) { IsUnread = true };

    /// <summary>True for <see cref="Unread"/>.</summary>
    public bool IsUnread { get; private init; }

    /// <summary>The speculations of other aggregates and of keys, for a command that needs them; otherwise null.</summary>
    public ISpeculations? Others { get; init; }

    /// <summary>True for the result of an effect whose aggregate has ended. No handler gets it.</summary>
    public bool IsForEnded { get; init; }

    /// <summary>
    /// The step of a transaction whose effects start in a later entry; otherwise null. A fork may lose that entry but keep the commit, so
    /// the step gives them their keys.
    /// </summary>
    public (AttemptId Attempt, int Index)? LockedStep { get; init; }

    /// <summary>Returns the speculation in which a record stays as it is.</summary>
    public static Prepared Of(AggregateRecord? record) => new(record, record);
}
