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

    /// <inheritdoc cref="AggregateClient.QueryAt{T}" />
    public async Task<AggregateResult<T>> Run<T>(object query, long sequence, CancellationToken cancellationToken)
    {
        SmrResult<object?> result;
        try
        {
            result = await Answer(query, sequence, cancellationToken).ConfigureAwait(false);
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

    private async Task<SmrResult<object?>> Answer(object query, long sequence, CancellationToken cancellationToken)
    {
        if (_region.PastStates is not { } actor)
        {
            return Results.Rejected(
                SmrRejection.NotHandled,
                $"QueryAt runs the aggregate's class on the caller's node, but the region \"{region}\" is only a proxy there. Start it "
                + "with WithAggregates or StartAggregates. A node without the region's role still hosts no shard.");
        }

        var (events, loss) = await _timeline.Read(after: 0, sequence, cancellationToken).ConfigureAwait(false);
        if (loss is not null && sequence > 0)
            throw loss;
        var (state, rows, bytes) = ((ReplayedState?)null, new List<HistoryRow>(), 0);
        var last = (FeedEvent?)null;
        await foreach (var next in events.Skip(0, cancellationToken).ConfigureAwait(false))
        {
            if (next.IsErasure)
                return Failed(sequence, "it was erased");
            if (next.MissingBefore > 0)
                return Failed(sequence, $"a migration has imported a snapshot in place of its events before {next.Sequence}");
            last = next;
            rows.Add(new HistoryRow(next.Sequence, next.UtcTicks, next.Body));
            bytes += next.Body.Length;
            if (rows.Count < EventsPerStep && bytes < BytesPerStep)
                continue;
            var step = await Replay(final: null).ConfigureAwait(false);
            if (step.Result is { } failure)
                return failure;
            (state, rows, bytes) = (step.State, [], 0);
        }

        if (sequence != (last?.Sequence ?? 0))
            return Failed(sequence, last is null ? "it has no such event" : $"its last event before that is {last.Sequence}");
        var version = new AggregateVersion(last?.Links.Incarnation ?? 0, sequence);
        var past = new PastStateActor.PastQuery(query, version, last?.UtcTicks ?? smr.System.Scheduler.Now.UtcTicks);
        return (await Replay(past).ConfigureAwait(false)).Result!.Value;

        Task<PastStateActor.Replayed> Replay(PastStateActor.PastQuery? final) => actor.Value
            .AskWithoutTimeout<PastStateActor.Replayed>(smr.System, new PastStateActor.Replay(id, state, rows, final))
            .WaitAsync(cancellationToken);
    }

    private SmrResult<object?> Failed(long sequence, string reason) => Results.Failed(
        $"The aggregate \"{Identifiers.OnOneLine(id)}\" has no state at sequence number {sequence}: {reason}.", default);
}
