using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Keys;
using Akka.Smr.StateMachines.Watchdog;
using Akka.Smr.Storage.Tables;

namespace Akka.Smr.Replicas.HistoricalQueries;

/// <summary>To the replica, from a <see cref="HistoricalStateMachine"/>: the result of the query. It is sent once.</summary>
/// <param name="Outcome">The outcome; null if the state could not be rebuilt.</param>
/// <param name="Fault">The reason why the state could not be rebuilt.</param>
internal sealed record HistoricalQueryAnswered(Outcome? Outcome, string Fault) : ILocalMessage;

/// <summary>
/// A temporary copy of the state machine, next to the live one. It recovers to a historical state, answers one query and stops.
/// </summary>
internal sealed class HistoricalStateMachine : TimerActor
{
    // The number of entries that are sent to the copy in one message.
    private const int StepEntries = 4096;

    private readonly IActorRef _replica = Context.Parent;
    private readonly TimeSpan _stuckHandlerTimeout;
    private readonly IActorRef _machine;
    private readonly LogIndex _first;
    private readonly LogIndex _last;
    private bool _isAnswered;

    public HistoricalStateMachine(
        GroupSettings settings,
        Props stateMachine,
        SnapshotMeta snapshot,
        IActorRef store,
        ReadOnlyMemory<Entry> entries,
        ExpectResults receipts,
        Request query)
    {
        _stuckHandlerTimeout = settings.StuckHandlerTimeout;
        (_first, _last) = (snapshot.Id.Index, new LogIndex(snapshot.Id.Index.Value + entries.Length));
        var machine = _machine = Context.Watch(Context.ActorOf(stateMachine.OnStateMachineDispatcher()));
        machine.Tell(new StartMachine(settings) { Group = snapshot.Group, AwaitsStoredEvents = true });
        machine.Tell(new RestoreSnapshot(snapshot, store));
        machine.Tell(receipts);
        for (var rest = entries; !rest.IsEmpty; rest = rest[Math.Min(StepEntries, rest.Length)..])
            machine.Tell(new ApplyEntries(rest[..Math.Min(StepEntries, rest.Length)], WantReplies: false));
        machine.Tell(new RunQueries(new[] { new PendingQuery(1, query.Payload) { Mark = query.Mark } }));
        Timers.StartSingleTimer(Signal.QueryTimedOut, PastQuery.QueryTimeout);
    }

    /// <summary>Creates a copy that restores a snapshot and applies the entries after it.</summary>
    public static Props Props(
        GroupSettings settings, Props stateMachine, SnapshotMeta snapshot, IActorRef store, ReadOnlyMemory<Entry> entries,
        ExpectResults receipts, Request query) =>
        Actor.Props.Create(() => new HistoricalStateMachine(settings, stateMachine, snapshot, store, entries, receipts, query));

    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(_ => Directive.Stop);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case EntriesApplied { Feed.WindowEnd: { } end }:
                // The events are discarded.
                Sender.Tell(new EventWindowStored(end), Self);
                break;
            case OpenTables:
                _replica.Tell(new GetPastCheckpoint(Self), Self);
                break;
            case PastCheckpoint { Root: not null } past when past.At.Index >= _first && past.At.Index <= _last:
                _machine.Tell(past, Self);
                break;
            case PastCheckpoint past:
                var oldest = new EntryId(LogIndex.Max(past.At.Index, _last.Next), Term.Zero);
                Answer(new HistoricalQueryAnswered(new Outcome(ReplyKind.PastGone, oldest, default), ""));
                break;
            case QueriesRun run:
                Answer(new HistoricalQueryAnswered(run.Outcomes.Span[0], ""));
                break;
            case MachineFailed { Cause: ResultMismatchException } failed:
                Answer(new HistoricalQueryAnswered(null, $"Entry {failed.At} cannot be replayed. {failed.Cause.Message}"));
                break;
            case MachineFailed failed:
                Answer(new HistoricalQueryAnswered(null, failed.Cause.Message));
                break;
            case Terminated:
                Answer(new HistoricalQueryAnswered(null, "The copy of the state machine could not be created."));
                break;
            case HandlerStuck { IsReadOnly: true } stuck when stuck.Duration >= _stuckHandlerTimeout:
                Answer(new HistoricalQueryAnswered(null, $"{stuck.Describe()}, which exceeds stuck-handler-timeout."));
                break;
            case HandlerStuck or HandlerReturned:
                _replica.Tell(message, Self);
                break;
            case Signal.QueryTimedOut:
                Answer(new HistoricalQueryAnswered(null, $"Rebuilding the state took more than {PastQuery.QueryTimeout.TotalSeconds} s."));
                break;
            default:
                // Ignore progress reports, digests and scheduled work. Only the live state machine has side effects.
                break;
        }
    }

    protected override void PostStop() => Answer(new HistoricalQueryAnswered(null, "The replica has stopped."));

    private void Answer(HistoricalQueryAnswered answer)
    {
        if (_isAnswered)
            return;
        _isAnswered = true;
        _replica.Tell(answer, Self);
        Context.Stop(Self);
    }

    private enum Signal
    {
        QueryTimedOut,
    }
}
