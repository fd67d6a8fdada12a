using Akka.Actor;
using Akka.Event;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;
using Akka.Smr.Model.Settings;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Handovers;

/// <summary>
/// Runs a <see cref="HandoverProtocol"/> between two shards for the region's <see cref="PlacementCoordinator"/>, and retries each request
/// until it is answered.
/// </summary>
internal sealed class HandoverDriver : TimerActor
{
    private const int MaxChunkBytes = 96 * 1024;

    // The overhead of a chunk besides its data, which grows by a third in JSON.
    private const int ChunkOverheadBytes = 240;

    // Limits one run, so that the plan records the progress of a long handover and no attempt times out while slices are out of service.
    private static readonly TimeSpan RunDuration = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(90);

    private readonly RegionSettings _settings;
    private readonly RegionHandover _handover;
    private readonly IActorRef _replyTo;
    private readonly IActorRef _source;
    private readonly IActorRef _target;
    private readonly HandoverProtocol _protocol;
    private readonly TimeSpan _startedAt = Now;
    private string? _lastError;

    // The proxy of group 0 while the plan has yet to record that both shards are bootstrapped; otherwise null.
    private IActorRef? _recordAt;

    public HandoverDriver(RegionGroups groups, RunHandover effect, IActorRef replyTo)
    {
        (_settings, _handover, _replyTo) = (groups.Settings, effect.Handover, replyTo);
        (_source, _target) = (groups.Connect(_handover.From, effect.FromAt), groups.Connect(_handover.To, effect.ToAt));
        _recordAt = effect.NeedsRecord ? groups.Proxy(0, []) : null;
        _protocol = new HandoverProtocol(
            _handover, Math.Min(MaxChunkBytes, (_settings.Group.MaxCommandBytes - ChunkOverheadBytes) / 4 * 3));
    }

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    // The members of a new shard learn about it with their next node heartbeats, so the first batch gets more time.
    private TimeSpan TimeLimit =>
        _protocol.HasMoved ? RunDuration : TimeSpan.FromTicks(Math.Min((_settings.AwayAfter + RunDuration).Ticks, MaxWait.Ticks));

    public static Props Props(RegionGroups groups, RunHandover effect, IActorRef replyTo) =>
        Actor.Props.Create(() => new HandoverDriver(groups, effect, replyTo)).OnDispatcherOf(groups.Settings.Group);

    protected override void PreStart() => SendNext();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case RequestCompleted { About: RecordBootstraps, Result.IsDone: true }:
                _recordAt = null;
                SendNext();
                break;
            case RequestCompleted { About: RecordBootstraps }:
                ScheduleRetry();
                break;
            case RequestCompleted { Result.IsDone: true } completed:
                _protocol.OnReply(completed.Result.Value);
                if (_protocol.Outcome is { } outcome)
                    Report(outcome);
                else if (_protocol is { Refusal: not null, Next.Request: AdvanceHandover { MaxSlices: 0 } })
                    ScheduleRetry();
                else
                    SendNext();
                break;
            case RequestCompleted { Result: var result }:
                _lastError = $"Shard {_protocol.Next.Shard}: {result.Detail}";
                if (IsPermanentFailure(_protocol.Next.Request, result))
                    _protocol.Fail(_lastError);
                ScheduleRetry();
                break;
            case Signal.RetryDue:
                SendNext();
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    /// <summary>Returns true if a retry would keep slices out of service until an operator acts.</summary>
    /// <remarks>Nodes may have different max-command-bytes, and a leader of 2.0.0 refuses linked aggregates below level 10.</remarks>
    internal static bool IsPermanentFailure(object request, in SmrResult<object?> result) => result is { Outcome: SmrOutcome.Failed }
        or { Outcome: SmrOutcome.Rejected, Rejection: SmrRejection.TooLarge }
        or { Outcome: SmrOutcome.Unknown, Unknown: UnknownReason.UnreadableReply }
        || (request is ForkedTransfer or KeyTransfer
            && result is { Outcome: SmrOutcome.Rejected, Rejection: SmrRejection.NotHandled or SmrRejection.NotYetHandled });

    private void ScheduleRetry() => Timers.StartSingleTimer(Signal.RetryDue, _settings.Group.Raft.HeartbeatInterval);

    private void SendNext()
    {
        if (Now - _startedAt >= TimeLimit)
            _protocol.Close();
        var (shard, request) = _protocol.Next;

        // Both shards have answered by the first chunk, and its batch has taken no slice out of service.
        if (_recordAt is { } coordinator && request is TransferChunk or TransferPage or ForkedTransfer)
        {
            var record = new RecordBootstraps([_handover.From, _handover.To]);
            coordinator.Submit(ProxyApi.Idempotent(record), MessageKind.Command, new ActorCompletion(Self, record));
            return;
        }

        // Commands are sent without a session: a shard with a full session table is one that needs to split.
        object message = request is ReadTransferChunk ? new SmrQuery(request, ReadConsistency.Linearizable) : ProxyApi.Idempotent(request);
        (shard == _handover.From ? _source : _target).Submit(message, MessageKind.None, new ActorCompletion(Self, request));
    }

    private void Report(HandoverCompleted outcome)
    {
        var log = Context.GetLogger();
        if (outcome.Slices.Count > 0)
            log.Write(
                outcome.Slices.Count < _handover.Slices.Count ? LogLevel.InfoLevel : LogLevel.DebugLevel,
                "Region {0}: {1} of {2} slices have moved from shard {3} to {4}.",
                _settings.Name,
                outcome.Slices.Count,
                _handover.Slices.Count,
                _handover.From,
                _handover.To);
        else
            log.Warning(
                "Region {0}: {1} slices stay in shard {2} because the handover to shard {3} failed. {4}",
                _settings.Name,
                _handover.Slices.Count,
                _handover.From,
                _handover.To,
                _protocol.Refusal ?? _lastError);
        _replyTo.Tell(outcome);
    }

    private enum Signal
    {
        RetryDue,
    }
}
