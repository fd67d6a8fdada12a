using System.Text;
using System.Text.Json;
using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// Turns an aggregate's failed timer or effect result into one of its timers: first one that retries it, and then one that is never due.
/// So the work survives a change of the leader without a second run of the effect, moves with its aggregate, and ends with it.
/// </summary>
internal sealed class FailedWorkKeeper : IWorkKeeper
{
    /// <summary>The limit for each shard. It is separate, because a program may throw to refuse every timer.</summary>
    public const int MaxTimers = 1000;

    /// <summary>The limit for each shard.</summary>
    public const int MaxResults = 10_000;

    private const int MaxFailureLength = 200;

    private static readonly int[] PauseSeconds = [1, 2, 4, 8, 15, 30];

    /// <summary>Adds an operator's retry or discard to a change. Returns false if the aggregate has no such work.</summary>
    public static bool Resolve(ResolveSetAsideWork command, AggregateChange change, AggregateRecord? record, StateMachineApi shard)
    {
        var key = WorkKeys.OfName(command.Name);
        var work = shard.CommandOfTimer(AggregateTurn.TimerName(change.Id, key));
        if (work.IsEmpty || !WorkKeys.IsSetAside(key) || record?.Metadata.Timers?.Contains(key) != true)
            return false;
        change.Timers.Add(new TimerChange(key, default, 0, 0));
        if (command.Retries)
            change.Timers.Add(new TimerChange(FailedWorkCodec.Read(work).Key, work, 0, 0));
        return true;
    }

    public static SetAsidePage List(ListSetAsideWork query, StateMachineApi shard)
    {
        List<SetAsideWork> items = [];
        var (last, bytes) = (query.After, 0);
        foreach (var (key, command) in shard.SetAside.Where(timer => string.CompareOrdinal(timer.Key, query.After) > 0))
        {
            var item = Describe(FailedWorkCodec.Read(command));
            bytes += JsonSerializer.SerializeToUtf8Bytes(item, PlanSerializer.JsonOptions).Length;
            if (bytes > query.MaxBytes && items.Count > 0)
                return new SetAsidePage(items, last);
            items.Add(item);
            last = key;
        }

        return new SetAsidePage(items, Next: null);
    }

    public KeptWork? Keep(object command, FailedAttempt attempt)
    {
        if (command is not (AggregateTimer { IsPeriodic: false } or AggregateEffectResult or EffectGivenUp { Message: AggregateEffect }))
            return null;
        var change = ShardDecider.NewChange(command);
        var earlier = command is EffectGivenUp ? new FailedWorkCodec { Message = attempt.Command } : FailedWorkCodec.Read(attempt.Command);
        var work = earlier with
        {
            Id = change.Id,
            Key = change.FiredTimer ?? WorkKeys.OfRetriedResult(attempt.Seed),
            Attempts = earlier.Attempts + 1,
            MessageType = ShardDecider.MessageOf(command).GetType().Name,
            Failure = Shorten(attempt.Reason),
            FailedAtTicks = attempt.UtcTicks,
        };
        var isResult = WorkKeys.IsOfResult(work.Key);
        var what = $"The {(isResult ? "effect's result" : "timer")} {work.MessageType} of the aggregate \"{work.Id}\"";
        if (work.Attempts <= PauseSeconds.Length && !attempt.IsStuck)
        {
            var pause = PauseSeconds[work.Attempts - 1];
            change.Timers.Add(new TimerChange(work.Key, work.Write(), pause * TimeSpan.TicksPerSecond, 0));
            return new KeptWork(change.Encode(), $"{what} is retried in {pause} s.");
        }

        // Work that an operator has retried keeps its place.
        var (count, limit) = isResult ? (attempt.SetAside.Results, MaxResults) : (attempt.SetAside.Timers, MaxTimers);
        if (count >= limit && earlier.Attempts <= PauseSeconds.Length)
            return new KeptWork(null, $"{what} has failed and is lost, because the shard has set aside {limit}. Retry or discard those.");
        var interval = isResult ? SetAsideCounts.ResultInterval : SetAsideCounts.TimerInterval;
        change.Timers.Add(new TimerChange(WorkKeys.SetAside(work.Key), work.Write(), long.MaxValue, interval));
        return new KeptWork(change.Encode(), $"{what} is set aside for an operator.");
    }

    public object SpeculationAfter(object prepared, byte[] change)
    {
        var before = ((Prepared)prepared).Before;
        var after = AggregateChange.Decode(change).ApplyTo(before?.WithoutTransactions(), before?.State);
        return new Prepared(before, before?.Transactions is { } open ? AggregateRecord.With(after, open) : after);
    }

    // The round trip replaces half of a surrogate pair.
    private static string Shorten(string text) =>
        Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text.Length > MaxFailureLength ? text[..MaxFailureLength] : text));

    private static SetAsideWork Describe(FailedWorkCodec work) => new()
    {
        AggregateId = work.Id,
        Name = WorkKeys.NameOf(WorkKeys.SetAside(work.Key)),
        IsEffectResult = WorkKeys.IsOfResult(work.Key),
        MessageType = work.MessageType,
        Attempts = work.Attempts,
        Failure = work.Failure,
        FailedAt = new DateTimeOffset(work.FailedAtTicks, TimeSpan.Zero),
    };
}
