using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Aggregates.Regions.Calls;
using Akka.Smr.Aggregates.Regions.Histories;
using Akka.Smr.Aggregates.Shards.Rebuilds;
using Akka.Smr.Calls;
using Akka.Smr.Clients;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Aggregates.Events;

/// <summary>Answers one query from the state that an aggregate had after one of its events.</summary>
internal sealed class PastQueries(Smr smr, string region, string id)
{
    // These limit the time for which the node's other callers wait.
    private const int EventsPerStep = 1000;
    private const int BytesPerStep = 1 << 20;

    private readonly AggregateTimeline _timeline = new(smr, region, id);

    private readonly RegionExtension.Running _region =
        RegionExtension.Of(smr.System).Find(region) ?? throw new InvalidOperationException(RegionExtension.NotStarted(region));

    /// <summary>Runs the query.</summary>
    /// <param name="query">The user's query.</param>
    /// <param name="sequence">The number of the last event to apply.</param>
    /// <param name="incarnation">The incarnation that this event must have; null for any.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task<AggregateResult<T>> Run<T>(object query, long sequence, long? incarnation, CancellationToken cancellationToken)
    {
        SmrResult<object?> result;
        try
        {
            result = await Answer(query, sequence, incarnation, cancellationToken).ConfigureAwait(false);
        }
        catch (SmrRejectedException rejected)
        {
            result = Results.Rejected(rejected.Reason, rejected.Message, retryAfter: rejected.RetryAfter);
        }
        catch (SmrEventsGoneException gone)
        {
            result = Failed(
                sequence, $"its events before {gone.FirstLeft} are no longer retained. Keep all events, or give the region a history");
        }
        catch (Actor.AkkaException failure)
        {
            result = Results.Rejected(SmrRejection.Unavailable, failure.Message);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            result = Results.Unknown(UnknownReason.Canceled, "The caller has cancelled the query.");
        }

        return TypedCalls.ResultOf<T>(result, smr.System.Serialization);
    }

    private async Task<SmrResult<object?>> Answer(object query, long sequence, long? incarnation, CancellationToken cancellationToken)
    {
        if (_region.PastStates is null)
        {
            return Results.Rejected(
                SmrRejection.NotHandled,
                $"QueryAt runs the aggregate's class on the caller's node, but the region \"{region}\" is only a proxy there. Start it "
                + "with WithAggregates or StartAggregates. A node without the region's role still hosts no shard.");
        }

        // The first event names the state at sequence number 0.
        var (events, loss) = await _timeline.Read(after: 0, Math.Max(sequence, 1), cancellationToken).ConfigureAwait(false);
        if (loss is not null && sequence > 0)
            throw loss;
        var isOfNone = sequence == 0 && incarnation is not null;
        var first = isOfNone ? null : await events.Skip(0, cancellationToken).FirstOrDefaultAsync(cancellationToken).ConfigureAwait(false);
        if (first is { IsErasure: true })
            return Failed(sequence, "it was erased");
        var last = sequence == 0 || first is null
            ? null
            : await events.Skip(events.Count - 1, cancellationToken).FirstAsync(cancellationToken).ConfigureAwait(false);
        if (sequence != (last?.Sequence ?? 0))
            return Failed(sequence, last is null ? "it has no such event" : $"its last event before that is {last.Sequence}");
        if (last is not null && incarnation is { } wanted && !await HasIncarnation(last, wanted, cancellationToken).ConfigureAwait(false))
        {
            return Failed(
                sequence,
                $"its event with that number does not have the version {new AggregateVersion(wanted, sequence)}. The id was used again, "
                + "or a restore has lost that version");
        }

        var reached = await StateAt(first, events, sequence, report: null, cancellationToken).ConfigureAwait(false);
        if (reached.Result is { } failure)
            return failure;
        var version = new AggregateVersion(last is null ? 0 : incarnation ?? last.Links.Incarnation, sequence);
        var past = new PastStateActor.PastQuery(query, version, last?.UtcTicks ?? smr.System.Scheduler.Now.UtcTicks);
        return (await Ask(new PastStateActor.Replay(id, reached.State!, [], past), cancellationToken).ConfigureAwait(false)).Result!.Value;
    }

    /// <summary>An event without links has no incarnation, but a result had the aggregate's, which its later events show.</summary>
    private async Task<bool> HasIncarnation(FeedEvent happened, long incarnation, CancellationToken cancellationToken)
    {
        if (happened.HasLinks || incarnation == 0)
            return happened.Links.Incarnation == incarnation;
        if ((await _timeline.Locate(cancellationToken).ConfigureAwait(false)).Version.Incarnation == incarnation)
            return true;
        var (later, _) = await _timeline.Read(happened.Sequence, upTo: long.MaxValue, cancellationToken).ConfigureAwait(false);
        return await later.Skip(0, cancellationToken).AnyAsync(next => next.Links.Incarnation == incarnation, cancellationToken)
            .ConfigureAwait(false);
    }

    private async Task<PastStateActor.Replayed> StateAt(
        FeedEvent? first, EventSequence events, long sequence, StartReport? report, CancellationToken cancellationToken)
    {
        var start = await Ask(new PastStateActor.Begin(first?.Links.StartId, report), cancellationToken).ConfigureAwait(false);
        if (start is { State: null, Result: null })
        {
            report = await _timeline.StartOf(new FirstEvent(first!.Links.StartId, first.UtcTicks), cancellationToken).ConfigureAwait(false);
            start = await Ask(new PastStateActor.Begin(first.Links.StartId, report), cancellationToken).ConfigureAwait(false);
        }

        var past = sequence == 0 ? start : await Apply(start, events, sequence, cancellationToken).ConfigureAwait(false);
        if (!start.NeedsCheck || past.State is not { } state)
            return past;
        var last = state;
        if (report!.Present is { } present && present.Sequence > sequence)
        {
            var (later, _) = await _timeline.Read(sequence, present.Sequence, cancellationToken).ConfigureAwait(false);
            last = (await Apply(past, later, sequence, cancellationToken).ConfigureAwait(false)).State ?? state;
        }

        var verified = await Ask(new PastStateActor.Check(state, last, report.Present), cancellationToken).ConfigureAwait(false);
        if (verified is not { State: null, Result: null })
            return verified;

        // The state that the shard assumes may be from a change that was undone. As a lost one, the initial state needs evidence.
        if (report is { Kind: StartKind.Assumed, Bytes: [_, ..] })
        {
            var initial = report with { Kind = StartKind.Lost, Bytes = [] };
            if (await StateAt(first, events, sequence, initial, cancellationToken).ConfigureAwait(false) is { State: not null } retried)
                return retried;
        }

        var doubt = $"{StartStateResolver.DescribeDoubt(state.Start)}. Undo that change, or rebuild it with AcceptUnverified";
        return verified with { Result = Failed(sequence, doubt) };
    }

    private async Task<PastStateActor.Replayed> Apply(
        PastStateActor.Replayed reached, EventSequence events, long sequence, CancellationToken cancellationToken)
    {
        var rows = new List<HistoryRow>();
        var bytes = 0;
        var left = events.Count;
        await foreach (var next in events.Skip(0, cancellationToken).ConfigureAwait(false))
        {
            if (reached.State is not { } state)
                break;
            if (next.MissingBefore > 0)
                return new(null, Failed(sequence, $"a migration has imported a snapshot in place of its events before {next.Sequence}"));
            rows.Add(new HistoryRow(next.Sequence, next.UtcTicks, next.Body));
            bytes += next.Body.Length;
            if (--left > 0 && rows.Count < EventsPerStep && bytes < BytesPerStep)
                continue;
            reached = await Ask(new PastStateActor.Replay(id, state, rows, Query: null), cancellationToken).ConfigureAwait(false);
            rows = [];
            bytes = 0;
        }

        return reached;
    }

    private Task<PastStateActor.Replayed> Ask(object request, CancellationToken cancellationToken) =>
        _region.PastStates!.Value.AskWithoutTimeout<PastStateActor.Replayed>(smr.System, request).WaitAsync(cancellationToken);

    private SmrResult<object?> Failed(long sequence, string reason) => Results.Failed(
        $"The aggregate \"{Identifiers.OnOneLine(id)}\" has no state at sequence number {sequence}: {reason}.", default);
}
