using System.Text;
using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime;
using Akka.Smr.StateMachines.Decisions;
using Akka.Smr.StateMachines.Scheduling;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.StateMachines;

/// <summary>
/// Runs a state machine without a replica, on the caller's thread, with the same handlers and serialization as a replica. The caller
/// supplies the log entries and the time. Each run returns either the reply or the reason why there is none.
/// </summary>
[ExtensionApi]
internal sealed class UnreplicatedMachine
{
    private readonly Akka.Serialization.Serialization _serialization;
    private long _lastTakenEvent;
    private byte[]? _cause;

    /// <summary>Creates the state machine in all its versions. Call it inside an actor: Akka.NET constructs actors nowhere else.</summary>
    public UnreplicatedMachine(Props machine, Akka.Serialization.Serialization serialization)
    {
        _serialization = serialization;
        Versions = new StateMachineVersions((StateMachineBase)machine.NewActor(), serialization, static older => older.NewActor());
    }

    /// <summary>The versions themselves, for tests that inspect internals.</summary>
    public StateMachineVersions Versions { get; }

    /// <summary>The state machine of the active version.</summary>
    public StateMachineBase Current => Versions.Current.Machine;

    /// <summary>The newest version that it can run.</summary>
    public int NewestVersion => Versions.Newest.Definition.Version;

    /// <summary>The cluster time, in ticks, at which the first timer is due; null if there is no timer.</summary>
    public long? NextTimerDue => ScheduledWork.Describe().Due.Span is [var first, ..] ? first : null;

    /// <summary>The messages of the effects without a result, oldest first.</summary>
    public IEnumerable<object> PendingEffects => ScheduledWork.Describe().Opened.Select(effect => Decode(effect.Message)!);

    private ScheduledWork ScheduledWork => Versions.ScheduledWork;

    /// <summary>Activates a version without transferring the state.</summary>
    public void Restore(int version) => Versions.Restore(version);

    /// <summary>Upgrades the state to a later version and activates that.</summary>
    public void Upgrade(int version) => Versions.Switch(version);

    /// <summary>Runs the command in an entry.</summary>
    public (object? Reply, string? WhyNot) RunCommand(Entry entry) =>
        Decode(Versions.Current.Commands.Command(entry, entry.Payload, read: null));

    /// <summary>
    /// Decides the command in an entry as a leader does, and applies the decision as a follower does. Blocks while an asynchronous handler
    /// runs.
    /// </summary>
    /// <exception cref="ResultMismatchException">An event handler is not deterministic.</exception>
    /// <exception cref="TimeoutException">An asynchronous handler did not complete in time.</exception>
    public (object? Reply, string? WhyNot) DecideCommand(Entry entry, TimeSpan timeout)
    {
        var (runner, reader) = (Versions.Current.Decisions!, Versions.Current.NewReader());
        if (reader.Read(entry.Payload, isQuery: false, out var command, out var invalid) is null)
            return (null, invalid);
        object prepared;
        try
        {
            prepared = runner.Decider.Prepare(command, speculation: null);
        }
        catch (Exception thrown) when (!NonDeterministicFailure.OutsideLog(thrown))
        {
            _cause = FailureCause.Threw;
            return (null, CommandRunner.MessageOf(thrown));
        }

        var head = new LoggedDecision
        {
            At = entry.Id,
            ClusterTimeTicks = entry.ClusterTimeTicks,
            UtcTicks = entry.UtcTicks,
            Seed = entry.Hash,
            Change = runner.Decider.ChangeOfFailure(command),
        };
        var started =
            runner.Decider.IsAsync(command) ? RunToCompletion(() => runner.Start(command, prepared, head, default), timeout) : null;
        var (decision, _) = runner.Decide(command, prepared, started, head, UserPayload.FormatOf(entry.Payload));
        runner.Commit(entry, runner.Stage(LoggedDecision.Decode(decision.Encode()), verifies: true));
        return Decode(decision.Outcome);
    }

    /// <summary>Runs a query as of an entry and its times.</summary>
    public (object? Reply, string? WhyNot) RunQuery(ReadOnlyMemory<byte> query, EntryId at, long clusterTimeTicks, long utcTicks) =>
        Decode(Versions.Current.Commands.Query(query, new Position(at, clusterTimeTicks, utcTicks)));

    /// <summary>Returns the result that a caller gets for a failure text, with the last run's cause. It reports each cause once.</summary>
    public SmrResult<object?> TakeFailure(string text)
    {
        var result = FailureCause.ToResult(_cause, text, Decode);
        _cause = null;
        return result;
    }

    /// <summary>Fires the first timer, which must be due, and returns its serialized command for the caller to run.</summary>
    public ReadOnlyMemory<byte> FireTimer(long clusterTimeTicks) => ScheduledWork.TakeDue(clusterTimeTicks, isChecked: true)!.Command;

    /// <summary>Returns the reason why a leader would not admit an effect's result; null if it would.</summary>
    public string? ObjectionToResult(ReadOnlyMemory<byte> result) =>
        Versions.Current.NewReader().ObjectionTo(result, isFromClient: false, out _, out _);

    /// <summary>Removes the effect at a position of the <see cref="PendingEffects"/>.</summary>
    public void CloseEffect(int position) => ScheduledWork.Close(ScheduledWork.Describe().Opened[position].Id);

    /// <summary>Returns the events that were published since the last call.</summary>
    public List<object> TakeEvents(Action<ReadOnlyMemory<byte>>? onPayload = null)
    {
        var update = ScheduledWork.Feed.TakeUpdate();
        var events = new List<object>();
        var sequence = update?.Closed is [{ Chunk.First: var first }, ..] ? first : ScheduledWork.Feed.State.Open.First;
        foreach (var chunk in (update?.Closed ?? []).Select(static filled => filled.Events).Append(ScheduledWork.Feed.State.Open.Events))
        {
            for (var rest = chunk; EventBytes.TryRead(ref rest, out _, out var payload); sequence++)
            {
                if (sequence <= _lastTakenEvent)
                    continue;
                onPayload?.Invoke(payload);
                events.Add(Decode(payload)!);
            }
        }

        _lastTakenEvent = ScheduledWork.Feed.State.Last;
        return events;
    }

    private static IAsyncDecision RunToCompletion(Func<IAsyncDecision> start, TimeSpan timeout)
    {
        // Continuations must not be posted to the context of the thread that is about to block.
        var context = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        try
        {
            var started = start();
            return Task.WaitAny([started.Completion], timeout) == 0
                ? started
                : throw new TimeoutException($"An asynchronous command handler did not complete within {timeout.TotalSeconds} s.");
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(context);
        }
    }

    private object? Decode(ReadOnlyMemory<byte> payload) => UserPayload.Decode(_serialization, payload);

    private (object? Reply, string? WhyNot) Decode(in Outcome outcome)
    {
        _cause = outcome.Cause;
        return outcome.Kind == ReplyKind.Done ? (Decode(outcome.Payload), null) : (null, Encoding.UTF8.GetString(outcome.Payload.Span));
    }
}
