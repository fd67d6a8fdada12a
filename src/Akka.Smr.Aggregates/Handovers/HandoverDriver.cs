using Akka.Actor;
using Akka.Event;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;
using Akka.Smr.Model.Settings;
using Akka.Smr.Runtime;

namespace Akka.Smr.Aggregates.Handovers;

/// <summary>
/// Runs a <see cref="HandoverProtocol"/> between two shards for the region's <see cref="PlacementCoordinator"/>, and retries each request
/// until it is answered.
/// </summary>
internal sealed class HandoverDriver : UntypedActor
{
    private const int MostPieceBytes = 96 * 1024;

    // The overhead of a chunk besides its data, which grows by a third in JSON.
    private const int PieceHeadBytes = 240;

    // Limits one run, so that the plan records the progress of a long handover and no attempt times out while slices are out of service.
    private static readonly TimeSpan Shift = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(90);

    private readonly ActorTimers _timers = new(Context);
    private readonly RegionSettings _settings;
    private readonly RegionHandover _what;
    private readonly IActorRef _asker;
    private readonly IActorRef _giver;
    private readonly IActorRef _taker;
    private readonly HandoverProtocol _errand;
    private readonly TimeSpan _begunAt = Now;
    private string? _trouble;

    public HandoverDriver(RegionGroups groups, RunHandover order, IActorRef asker)
    {
        (_settings, _what, _asker) = (groups.Settings, order.What, asker);
        (_giver, _taker) = (groups.Meet(_what.From, order.FromAt), groups.Meet(_what.To, order.ToAt));
        _errand = new HandoverProtocol(_what, Math.Min(MostPieceBytes, (_settings.Group.MaxCommandBytes - PieceHeadBytes) / 4 * 3));
    }

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    // The members of a new shard learn about it with their next node heartbeats, so the first batch gets more time.
    private TimeSpan Patience => _errand.HasMoved ? Shift : TimeSpan.FromTicks(Math.Min((_settings.AwayAfter + Shift).Ticks, LongestWait.Ticks));

    public static Props Props(RegionGroups groups, RunHandover order, IActorRef asker) =>
        Actor.Props.Create(() => new HandoverDriver(groups, order, asker)).OnThreadsOf(groups.Settings.Group);

    protected override void PreStart() => Ask();

    protected override void PostStop() => _timers.CancelAll();

    protected override bool AroundReceive(Receive receive, object message) => !_timers.Admit(ref message) || base.AroundReceive(receive, message);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case RequestCompleted { Result.IsDone: true } told:
                _errand.Hear(told.Result.Value);
                if (_errand.Outcome is { } outcome)
                    Report(outcome);
                else if (_errand is { Refusal: not null, Next.Question: AdvanceHandover { Next: 0 } })
                    AskLater();
                else
                    Ask();
                break;
            case RequestCompleted { Result: var result }:
                _trouble = $"Shard {_errand.Next.Shard}: {result.Detail}";
                if (IsForGood(result))
                    _errand.Fail(_trouble);
                AskLater();
                break;
            case Rested:
                Ask();
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    // A chunk can be too large if nodes have different max-command-bytes.
    private static bool IsForGood(in SmrResult<object?> result) => result is { Outcome: SmrOutcome.Failed }
        or { Outcome: SmrOutcome.Rejected, Rejection: SmrRejection.TooLarge }
        or { Outcome: SmrOutcome.Unknown, Unknown: UnknownReason.UnreadableReply };

    private void AskLater() => _timers.StartSingleTimer(this, new Rested(), _settings.Group.Raft.HeartbeatInterval);

    private void Ask()
    {
        if (Now - _begunAt >= Patience)
            _errand.Close();
        var (shard, question) = _errand.Next;

        // Commands are sent without a session: a shard with a full session table is one that needs to split.
        object asked = question is ReadCargo ? new SmrQuery(question, ReadConsistency.Linearizable) : ProxyApi.Idempotent(question);
        (shard == _what.From ? _giver : _taker).Submit(asked, MessageKind.None, new ActorCompletion(Self, question));
    }

    private void Report(HandedOver outcome)
    {
        var log = Context.GetLogger();
        if (outcome.Slices.Count > 0)
            log.Info("Region {0}: {1} of {2} slices have moved from shard {3} to {4}.", _settings.Name, outcome.Slices.Count, _what.Slices.Count, _what.From, _what.To);
        else
            log.Warning("Region {0}: {1} slices stay in shard {2} because the handover to shard {3} failed. {4}", _settings.Name, _what.Slices.Count, _what.From, _what.To, _errand.Refusal ?? _trouble);
        _asker.Tell(outcome);
    }

    private sealed record Rested : ILocalMessage;
}
