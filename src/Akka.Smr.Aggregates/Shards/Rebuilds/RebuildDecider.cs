using System.Text;
using Akka.Actor;
using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Shards.Transactions;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.StateMachines.Decisions;
using Akka.Smr.Values.Json;

namespace Akka.Smr.Aggregates.Shards.Rebuilds;

/// <summary>
/// Decides <see cref="RebuildAggregate"/> on the leader, like a command with an asynchronous handler. Other replicas read no history: the
/// decision has the resulting state.
/// </summary>
internal sealed class RebuildDecider(ShardContext shard, StateBuilder states, ActorSystem system)
{
    // Several times the number of aggregates that one caller rebuilds at once.
    private const int MaxPartial = 64;

    // The room in a reply for everything but the states.
    private const int ReplyOverheadBytes = 4096;

    private const string NoRemedy = "Correct this aggregate with a command and an event instead.";

    private const string Imported =
        $"A migration has imported a snapshot of the aggregate, so its events do not determine its state. {NoRemedy}";

    private const string Unverified =
        "The aggregate began before feature level 9, or while its region replicated commands, so it has no hash of its events. If no "
        + "restore or recovery has lost events, accept unverified aggregates.";

    private readonly EventReplay _replay = new(shard, system.Serialization);

    // By id, the least recently continued first. A new version has a new shard actor, and so a new table.
    private readonly OrderedDictionary<string, PartialRebuild> _partial = new(StringComparer.Ordinal);

    /// <summary>Starts to read the history. That ends with the command's patience, so it needs no cancellation.</summary>
    /// <param name="id">The aggregate's id.</param>
    /// <param name="command">The command.</param>
    /// <param name="record">The aggregate's committed record; null if it has none.</param>
    /// <param name="isCurrent">Returns false once the record may have changed.</param>
    public IAsyncDecision Start(string id, RebuildAggregate command, AggregateRecord? record, Func<bool> isCurrent)
    {
        if (ObstacleTo(command, record) is not null || shard.Options.HistoryReader(system) is not { } history)
            return new StartedFetch(Task.CompletedTask, null, isCurrent);
        var known = _partial.GetValueOrDefault(id) is { } found && found.Incarnation == IncarnationOf(record!) ? found : null;

        // Without a hash, only a current history shows that it has no further rows. Feeds are read only on demand.
        var waits = command.WaitsForHistory || shard.Options.History is null || record!.Metadata.EventHash == EventHash.None;
        var location = shard.Locate(id);
        var fetch = new HistoryFetch(id, record!, known)
        {
            AwaitedShards = waits ? [.. location.Ends.Select(static feed => feed.Shard)] : [],
            TriesPresentRows = shard.Options.History is null,
        };

        // Only the rebuild of a single aggregate shows states.
        var reader = history.For(location, isAlone: command.ShowsStates);
        return new StartedFetch(fetch.Run(reader, new TaskClock(system), command.Patience), fetch, isCurrent);
    }

    /// <summary>
    /// Applies the rows that were read, and fills the change if the state is to be replaced. It may run again for the same rows.
    /// </summary>
    /// <returns>The reply, and the aggregate's state after the change.</returns>
    public (RebuildReply Reply, object? State) Decide(
        ChangeWriter writer, RebuildAggregate command, AggregateRecord? record, IAsyncDecision started)
    {
        var (id, state) = (writer.Change.Id, states.StateOf(record));
        started.Completion.GetAwaiter().GetResult();
        if (ObstacleTo(command, record) is { } obstacle)
            return (obstacle, state);
        var fetch = ((StartedFetch)started).Fetch;
        if (fetch is null or { IsAtEnd: false, Rows: [] })
            return (new RebuildReply(fetch is { IsScanning: true } ? RebuildStatus.Scanning : RebuildStatus.Lagging), state);

        // A history that lags may have had no row for the earlier commands.
        var before = fetch.Continued is { Replayed.Count: > 0 } continued ? continued.Replayed : StartOf(fetch.Rows);
        var replayed = _replay.Continue(id, before, fetch.Rows);
        var reached = fetch.Rows is [.., var last] ? last.Number : fetch.Continued?.Reached ?? fetch.Start;
        var isComplete = IsComplete(record!, replayed, reached);
        _partial.Remove(id);
        if (!fetch.IsAtEnd || (!isComplete && fetch.AwaitedShards.Count == 0))
        {
            Keep(id, new PartialRebuild(IncarnationOf(record!), fetch.Start, replayed) { Reached = reached, Sequence = record!.Sequence });
            return (new RebuildReply(fetch.IsAtEnd ? RebuildStatus.Unconfirmed : RebuildStatus.Continues), state);
        }

        return !isComplete ? (RebuildReply.Of(RebuildOutcome.Incomplete, DescribeIncomplete(record!, replayed)), state)
            : replayed.Failure is { } failure ? (RebuildReply.Of(failure.Outcome, failure.Detail), state)
            : Finish(writer, command, record!, replayed);
    }

    private static long IncarnationOf(AggregateRecord record) => StepRunner.VersionOf(record).Incarnation;

    private static bool IsComplete(AggregateRecord record, ReplayedState replayed, long lastRow) =>
        record.Metadata.EventHash != EventHash.None
            ? replayed.Hash == record.Metadata.EventHash
            : !replayed.HasGap && replayed.Count == record.Sequence && lastRow == record.Sequence;

    private static string DescribeIncompleteFeeds(AggregateRecord record, ReplayedState replayed) =>
        (replayed.Count < record.Sequence
            ? $"The region has retained {replayed.Count} of the aggregate's {record.Sequence} events. The others were deleted, as by "
                + "feed.max-age or feed.max-bytes, or replaced by an imported snapshot. "
            : $"The region has retained {replayed.Count} events of this id, but nothing proves that they are the aggregate's "
                + $"{record.Sequence} events. The id was used before, or a feed was trimmed or restored. ")
        + NoRemedy;

    private static string DescribeIncompleteHistory(AggregateRecord record, ReplayedState replayed) =>
        (replayed.Count < record.Sequence
            ? $"The history has {replayed.Count} of the aggregate's {record.Sequence} events. The others were trimmed before the history "
                + "began, replaced by an imported snapshot, or lost with the journal. "
            : record.Metadata.EventHash == EventHash.None
            ? $"The history has {replayed.Count} events of this id, and the aggregate has {record.Sequence}. It has no hash that would "
                + "tell its events from those of an earlier aggregate, or from those that a restore has lost. "
            : "The history has other events than the aggregate has persisted, as after a restore of only the region or the journal. ")
        + NoRemedy;

    private string DescribeIncomplete(AggregateRecord record, ReplayedState replayed) =>
        shard.Options.History is null ? DescribeIncompleteFeeds(record, replayed) : DescribeIncompleteHistory(record, replayed);

    private RebuildReply? ObstacleTo(RebuildAggregate command, AggregateRecord? record) =>
        shard.Api.ActiveVersion != command.Version
            ? new RebuildReply(RebuildStatus.OtherVersion, Detail: $"shard {shard.Options.Number} runs version {shard.Api.ActiveVersion}")
        : record is not { Sequence: > 0 } ? RebuildReply.Of(RebuildOutcome.NotFound, "No aggregate with this id has events.")
        : record.Metadata.IsImporting ? RebuildReply.Of(RebuildOutcome.Busy, "The aggregate is being imported. Finish the migration first.")
        : record.Metadata is { EventHash: EventHash.FromSnapshot } or { Unpublished: > 0 }
            ? RebuildReply.Of(RebuildOutcome.Incomplete, Imported)
        : null;

    private ReplayedState StartOf(List<HistoryRow> rows) =>
        rows is [var first, ..] ? shard.Starts.Begin(shard.Starts.Find(new FirstEvent(first.StartId, first.UtcTicks))) : _replay.Initial;

    /// <summary>Returns the reason why only a caller that accepts unverified aggregates may replace the state; null for none.</summary>
    private string? DoubtAbout(AggregateRecord record, ReplayedState replayed)
    {
        if (record.Metadata.EventHash == EventHash.None)
            return Unverified;
        return !shard.Starts.NeedsCheck(replayed.Start) || shard.Starts.Passes(replayed, shard.Starts.Summarize(record), out _)
            ? null
            : $"The aggregate's start state is unknown: {StartStateResolver.DescribeDoubt(replayed.Start)}. Compare both of its states, "
                + "and accept unverified aggregates if the new one is right.";
    }

    private void Keep(string id, PartialRebuild partial)
    {
        if (_partial.Count == MaxPartial)
            _partial.RemoveAt(0);
        _partial.Add(id, partial);
    }

    private (RebuildReply Reply, object? State) Finish(
        ChangeWriter writer, RebuildAggregate command, AggregateRecord record, ReplayedState replayed)
    {
        var unchanged = (RebuildReply.Of(RebuildOutcome.Unchanged), record.State);
        if (!states.Hasher.IsChanged(replayed.State, record.State))
            return unchanged;

        // Replicas get the state from its bytes. If a tolerated loss were compared too, every rebuild would write again.
        var stored = new AggregateChange(writer.Change.Id) { StartState = writer.EncodeState(replayed.State, "rebuilt state") };
        var rebuilt = states.StartOfEvents(stored, record);
        if (!states.Hasher.IsChanged(rebuilt, record.State))
            return unchanged;
        var reply = !command.AcceptsUnverified && DoubtAbout(record, replayed) is { } doubt
            ? RebuildReply.Of(RebuildOutcome.Unverified, doubt)
            : RebuildReply.Of(command.Writes ? RebuildOutcome.Rebuilt : RebuildOutcome.WouldChange);
        if (command.ShowsStates)
            reply = WithStates(reply, record.State, rebuilt);
        if (reply.Outcome != RebuildOutcome.Rebuilt)
            return (reply, record.State);

        var change = writer.Change;
        change.StartState = stored.StartState;
        change.Sequence = record.Sequence + 1;
        change.Hashes = states.Hasher.Of(rebuilt);
        writer.Publish(change.Sequence, writer.RoundTrip(new AggregateRebuilt()), shard.Apply.UtcNow, isLast: false);
        return (reply, rebuilt);
    }

    private RebuildReply WithStates(RebuildReply reply, object? before, object? after)
    {
        var (one, other) = (Encoding.UTF8.GetBytes(DisplayJson.Of(before)), Encoding.UTF8.GetBytes(DisplayJson.Of(after)));

        // The reply has them in Base64.
        var fits = (4L * (one.Length + other.Length) / 3) + ReplyOverheadBytes <= shard.Options.MaxReplyBytes(system);
        return fits ? reply with { StateBefore = one, StateAfter = other } : reply;
    }

    private sealed class StartedFetch(Task completion, HistoryFetch? fetch, Func<bool> isCurrent) : IAsyncDecision
    {
        public Task Completion => completion;

        /// <summary>Null if the history was not read.</summary>
        public HistoryFetch? Fetch => fetch;

        public bool IsCurrent => isCurrent();
    }
}
