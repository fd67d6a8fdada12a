using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Protocol;

/// <summary>The status of a <see cref="RebuildReply"/>. The numbers are in the log.</summary>
internal enum RebuildStatus
{
    /// <summary>The reply has the aggregate's outcome.</summary>
    Finished = 0,

    /// <summary>The leader has applied a part of the events, and continues with the next command.</summary>
    Continues = 1,

    /// <summary>The history's rows do not match, but it may only lag. The next command must wait for it.</summary>
    Unconfirmed = 2,

    /// <summary>The history has not answered or caught up within the command's patience.</summary>
    Lagging = 3,

    /// <summary>The shard runs another version than the command names.</summary>
    OtherVersion = 4,

    /// <summary>The region has no history, and the leader still searches the feeds for the aggregate's events.</summary>
    Scanning = 5,

    /// <summary>The shard has not switched to decisions. Only the replay of a logged command returns it.</summary>
    ReplicatesCommands = 6,

    /// <summary>Stands for a command that has failed. No shard sends it.</summary>
    CommandFailed = 7,
}

/// <summary>
/// A command that every type of aggregate handles. It applies the next events of the history to the leader's partial state. After the last
/// one, it may replace the aggregate's state. Repeating it is harmless.
/// </summary>
/// <param name="Version">The version of the aggregate's class that must be active.</param>
/// <param name="Patience">The time for which the leader may hold back the aggregate's commands while it reads the history.</param>
internal sealed record RebuildAggregate(int Version, TimeSpan Patience) : IRegionMessage
{
    /// <summary>True if the history must first catch up with the shard's feed.</summary>
    public bool WaitsForHistory { get; init; }

    /// <summary>False for a dry run.</summary>
    public bool Writes { get; init; }

    /// <inheritdoc cref="RebuildOptions.AcceptUnverified" />
    public bool AcceptsUnverified { get; init; }

    /// <summary>True if the reply is to have both states.</summary>
    public bool ShowsStates { get; init; }
}

/// <summary>The reply to <see cref="RebuildAggregate"/>.</summary>
internal sealed record RebuildReply(RebuildStatus Status, RebuildOutcome Outcome = default, string Detail = "") : IRegionMessage
{
    /// <summary>See <see cref="RebuildResult.StateBefore"/>. It is UTF-8, because JSON inside a JSON string grows up to sixfold.</summary>
    public byte[]? StateBefore { get; init; }

    public byte[]? StateAfter { get; init; }

    public static RebuildReply Of(RebuildOutcome outcome, string detail = "") => new(RebuildStatus.Finished, outcome, detail);
}

/// <summary>Queries the shard of a slice for an <see cref="AggregateIdPage"/>.</summary>
/// <param name="Slice">The slice at which the page begins.</param>
/// <param name="After">The id in that slice after which it begins; null for none.</param>
internal sealed record ListAggregates(int Slice, string? After) : IRegionMessage
{
    /// <summary>True to include the ids that have timers, effects or a lock, but no event yet. Version 2.0.0 ignores it.</summary>
    [OmittedWhileEmpty]
    public bool IncludesWork { get; init; }
}

/// <summary>The ids of some aggregates that have events, in the order of their slices and of their keys in a table.</summary>
/// <param name="Ids">The ids.</param>
/// <param name="Next">The query for the next page; null after the region's last slice.</param>
/// <param name="IsLocked">True if the page ends before an aggregate that a transaction may have created or ended.</param>
internal sealed record AggregateIdPage(IReadOnlyList<string> Ids, ListAggregates? Next, bool IsLocked = false) : IRegionMessage;
