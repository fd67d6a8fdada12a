using System.Text;
using System.Text.Json;
using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Replicas.Effects;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// Turns an aggregate's failed timer or effect result into one of its timers: first one that retries it, and then one that is never due.
/// So the work survives a change of the leader without a second run of the effect, and moves with its aggregate. The effects and results
/// of an aggregate that has ended are timers of the shard that no record lists.
/// </summary>
internal sealed class FailedWorkKeeper : IWorkKeeper
{
    private const int MaxFailureLength = 200;

    private static readonly int[] PauseSeconds = [1, 2, 4, 8, 15, 30];

    /// <summary>Adds an operator's retry or discard to a change. Returns false if the aggregate has no such work.</summary>
    /// <param name="command">The operator's command.</param>
    /// <param name="change">The change.</param>
    /// <param name="record">The id's record after the decisions in flight.</param>
    /// <param name="applied">The id's applied record.</param>
    /// <param name="shard">The shard.</param>
    public static bool Resolve(
        ResolveSetAsideWork command, AggregateChange change, AggregateRecord? record, AggregateRecord? applied, StateMachineApi shard)
    {
        var key = WorkKeys.OfName(command.Name);
        var stored = shard.CommandOfTimer(AggregateTurn.TimerName(change.Id, key));
        var isForEnded = !Owns(applied, key);
        if (stored.IsEmpty || !WorkKeys.IsSetAside(key) || !(isForEnded || Owns(record, key)))
            return false;
        change.Timers.Add(new TimerChange(key, default, 0, 0));

        // Only a result that the operator has seen listed as late may reach another aggregate with the same id.
        change.IsForEnded = isForEnded && !(command.Retries && WorkKeys.IsLate(key));
        if (!command.Retries)
            return true;
        var work = FailedWorkCodec.Read(stored);
        if (WorkKeys.IsOfEffect(key))
            change.Effects.Add(work.Message.ToArray());
        else if (change.IsForEnded)
            change.Timers.Add(NeverDue(WorkKeys.Late(work.Key), work with { Failure = Shorten(UnfinishedWork.HasEnded) }));
        else
            change.Timers.Add(new TimerChange(work.Key, stored, 0, 0));
        return true;
    }

    /// <summary>Returns the keys of the work that is set aside for an id, including that of aggregates that have ended.</summary>
    public static IEnumerable<string> KeysOf(string id, StateMachineApi shard)
    {
        var prefix = AggregateTurn.TimerName(id, "");
        return shard.SetAside.Where(timer => timer.Key.StartsWith(prefix, StringComparison.Ordinal))
            .Select(timer => timer.Key[prefix.Length..]);
    }

    /// <summary>Returns the keys of an id's failed results that are being retried, including those of aggregates that have ended.</summary>
    public static IEnumerable<string> RetriesOf(string id, StateMachineApi shard)
    {
        var prefix = AggregateTurn.TimerName(id, "");
        var latest = shard.EntryTimeTicks + (PauseSeconds[^1] * TimeSpan.TicksPerSecond);
        return shard.Timers.TakeWhile(timer => timer.DueTicks <= latest)
            .Where(timer => timer.Key.StartsWith(prefix, StringComparison.Ordinal)).Select(timer => timer.Key[prefix.Length..]);
    }

    /// <summary>Returns the commands of all work that is set aside, and of the failed results that are being retried.</summary>
    public static IEnumerable<ReadOnlyMemory<byte>> AllWork(StateMachineApi shard)
    {
        var latest = shard.EntryTimeTicks + (PauseSeconds[^1] * TimeSpan.TicksPerSecond);
        var retried = shard.Timers.TakeWhile(timer => timer.DueTicks <= latest).Where(static timer => WorkKeys.MayNameRetry(timer.Key));
        return retried.Select(static timer => timer.Command).Concat(shard.SetAside.Select(static timer => timer.Command));
    }

    /// <summary>Returns the aggregate's id for each piece of work that is set aside, if that aggregate has ended.</summary>
    public static IEnumerable<string> EndedOwners(StateMachineApi shard, AggregateStore store) =>
        from timer in shard.SetAside
        let id = FailedWorkCodec.Read(timer.Command).Id
        where !Owns(store.Peek(id), KeyIn(timer.Key, id))
        select id;

    /// <summary>Returns the caller's id for each refusal that is retried or set aside, if that aggregate has ended.</summary>
    public static IEnumerable<string> EndedOwnersOfRefusals(StateMachineApi shard, AggregateStore store) =>
        from timer in shard.Timers
        where timer.Key.Contains('\0', StringComparison.Ordinal) && StoredCalls.IsRefusal(timer.Command)
        let id = FailedWorkCodec.Read(timer.Command).Id
        where !Owns(store.Peek(id), KeyIn(timer.Key, id))
        select id;

    public static SetAsidePage List(ListSetAsideWork query, StateMachineApi shard, IEnumerable<FailingCall> failing, int maxReplyBytes)
    {
        // This node's limit may be lower than the caller's.
        var room = Math.Min(query.MaxBytes, maxReplyBytes / 2);
        if (query.OnlyCalls)
            return new SetAsidePage([], Next: null) { FailingCalls = FirstOf(failing, room) };
        List<SetAsideWork> items = [];
        var (last, bytes) = (query.After, 0);
        foreach (var (key, command) in shard.SetAside.Where(timer => string.CompareOrdinal(timer.Key, query.After) > 0))
        {
            var item = Describe(key, FailedWorkCodec.Read(command));
            bytes += SizeOf(item);
            if (bytes > room && items.Count > 0)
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
        var work = WorkOf(command, change, attempt);
        var isResult = WorkKeys.IsOfResult(work.Key);
        var what = $"The {(isResult ? "effect's result" : "timer")} {work.MessageType} of the aggregate \"{work.Id}\"";
        if (work.Attempts <= PauseSeconds.Length && !attempt.IsStuck)
        {
            var pause = PauseSeconds[work.Attempts - 1];
            change.Timers.Add(new TimerChange(work.Key, work.Write(), pause * TimeSpan.TicksPerSecond, 0));
            return new KeptWork(change.Encode(), $"{what} is retried in {pause} s.");
        }

        change.Timers.Add(NeverDue(WorkKeys.SetAside(work.Key), work));
        return new KeptWork(change.Encode(), $"{what} is set aside for an operator.");
    }

    public KeptWork SetAside(object command, object prepared, FailedAttempt attempt)
    {
        var change = ShardDecider.NewChange(command);
        change.IsForEnded = ((Prepared)prepared).IsForEnded;
        var work = WorkOf(command, change, attempt);
        var key = change.IsForEnded ? WorkKeys.Late(work.Key) : WorkKeys.SetAside(work.Key);
        if (ShardDecider.MessageOf(command) is EffectGivenUp givenUp && attempt.Effect is var (effect, idempotencyKey))
        {
            key = WorkKeys.OfEffect(attempt.Seed);
            var message = AggregateEnvelopeCodec.KeepKey(effect, idempotencyKey);
            work = work with { Key = key, Message = message, Metadata = default, MessageType = givenUp.Message.GetType().Name };
        }

        var what = $"The {(WorkKeys.IsOfEffect(key) ? "effect" : "effect's result")} {work.MessageType} of the aggregate \"{work.Id}\"";
        change.Timers.Add(NeverDue(key, work));
        return new KeptWork(change.Encode(), $"{what} is set aside for an operator.");
    }

    public object SpeculationAfter(object prepared, byte[] change)
    {
        var before = ((Prepared)prepared).Before;
        var after = AggregateChange.Decode(change).ApplyTo(before?.WithoutTransactions(), before?.State);
        return new Prepared(before, before?.Transactions is { } open ? AggregateRecord.With(after, open) : after);
    }

    private static FailedWorkCodec WorkOf(object command, AggregateChange change, FailedAttempt attempt)
    {
        var earlier = command is EffectGivenUp ? new FailedWorkCodec { Message = attempt.Command } : FailedWorkCodec.Read(attempt.Command);
        return earlier with
        {
            Id = change.Id,
            Key = change.FiredTimer ?? WorkKeys.OfRetriedResult(attempt.Seed),
            Attempts = earlier.Attempts + 1,
            MessageType = ShardDecider.MessageOf(command).GetType().Name,
            Failure = Shorten(attempt.Reason),
            FailedAtTicks = attempt.UtcTicks,
        };
    }

    private static TimerChange NeverDue(string key, FailedWorkCodec work) =>
        new(key, work.Write(), long.MaxValue, WorkKeys.IsOfResult(key) ? SetAsideCounts.ResultInterval : SetAsideCounts.TimerInterval);

    private static bool Owns(AggregateRecord? record, string key) => record?.Metadata.Timers?.Contains(key) == true;

    private static string KeyIn(string timerName, string id) => timerName[AggregateTurn.TimerName(id, "").Length..];

    // The round trip replaces half of a surrogate pair.
    private static string Shorten(string text) =>
        Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text.Length > MaxFailureLength ? text[..MaxFailureLength] : text));

    private static int SizeOf(SetAsideWork item) => JsonSerializer.SerializeToUtf8Bytes(item, PlanSerializer.JsonOptions).Length;

    private static List<SetAsideWork> FirstOf(IEnumerable<FailingCall> calls, int maxBytes)
    {
        List<SetAsideWork> items = [];
        var bytes = 0;
        foreach (var item in calls.Select(Describe))
        {
            bytes += SizeOf(item);
            if (bytes > maxBytes && items.Count > 0)
                break;
            items.Add(item);
        }

        return items;
    }

    private static SetAsideWork Describe(FailingCall call) => new()
    {
        AggregateId = call.Pair.Caller,
        Name = call.Name,
        IsEffectResult = true,
        MessageType = call.CommandType,
        Attempts = call.Attempts,
        Failure = Shorten(call.Reason),
        FailedAt = call.FailedAt,
    };

    private static SetAsideWork Describe(string timerName, FailedWorkCodec work) => new()
    {
        AggregateId = work.Id,
        Name = WorkKeys.NameOf(KeyIn(timerName, work.Id)),
        IsEffectResult = WorkKeys.IsOfResult(work.Key),
        MessageType = work.MessageType,
        Attempts = work.Attempts,
        Failure = work.Failure,
        FailedAt = new DateTimeOffset(work.FailedAtTicks, TimeSpan.Zero),
    };
}
