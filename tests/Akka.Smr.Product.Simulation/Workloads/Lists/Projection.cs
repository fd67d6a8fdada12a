using Akka.Smr.Product.Simulation.Oracle;
using Akka.Streams;
using Akka.Streams.Dsl;

namespace Akka.Smr.Product.Simulation.Workloads.Lists;

/// <summary>An event that a reader has received.</summary>
/// <param name="List">Its list; null for an event that the reader ignores.</param>
/// <param name="Value">The appended value.</param>
/// <param name="Position">Describes its position in the feed.</param>
/// <param name="Source">The product's event, from which the reader resumes.</param>
internal sealed record ReadEvent(ListId? List, int Value, string Position, object Source);

/// <summary>
/// Reads a stream of events into a <see cref="ReadModel"/>. It stores its position outside the cluster, and resumes on another node from
/// time to time. After an error that says that its position is lost, it starts again with an empty model.
/// </summary>
/// <param name="clients">The workload's clients.</param>
/// <param name="name">Names the stream.</param>
/// <param name="open">Opens the stream after an event or, for null, at its start. The flag accepts a feed that was trimmed.</param>
internal sealed class Projection(ClientPool clients, string name, Func<Host, object?, bool, Source<ReadEvent, NotUsed>> open)
{
    private ReadModel _model = new(clients.Run, clients.Log, name);
    private ReadEvent? _last;
    private (Host Host, int Starts, CancellationTokenSource Stop)? _running;
    private TimeSpan _resumesAt;
    private string? _lastError;

    /// <summary>True if the feed's retention is short enough to overtake the reader.</summary>
    public bool MayBeTrimmed { get; init; }

    /// <summary>True if the reader's position is exactly its last event, so that the oracle can tell whether a fork has lost it.</summary>
    public bool IsAtLastEvent { get; init; }

    /// <summary>Selects the lists whose events the stream has.</summary>
    public Func<ListId, bool> Covers { get; init; } = static _ => true;

    /// <summary>Is called on the reader's node after each event has been processed.</summary>
    public Action<Host, object>? Processed { get; init; }

    public void Tick()
    {
        if (_running is var (host, starts, _) && (host.Node.State == NodeState.Down || host.Starts != starts
            || (host.IsRunning && !clients.IsStopped && clients.Random.Chance(0.01))))
            Stop();
        if (_running is null && clients.Now >= _resumesAt && clients.Run.Pick(clients.Random) is { } next)
            clients.Watch(Start(next));
    }

    /// <inheritdoc cref="ReadModel.Difference" />
    public string? Difference(IReadOnlyDictionary<ListId, int[]> final) =>
        _model.Difference(final.Where(list => Covers(list.Key))) is { } difference
            ? $"{difference} It runs on {_running?.Host}, after {_last?.Position}. Its last error: {_lastError}"
            : null;

    public void Stop()
    {
        _running?.Stop.Cancel();
        (_running, _resumesAt) = (null, clients.Now + clients.Random.Next(TimeSpan.Zero, TimeSpan.FromSeconds(2)));
    }

    private async Task Start(Host host)
    {
        var own = _running = (host, host.Starts, new CancellationTokenSource());

        // A stream would block the simulation until the materializer's supervisor has started.
        var materializer = host.System.Materializer();
        do
            await clients.Delay(TimeSpan.FromMilliseconds(20));
        while (_running == own && materializer.Supervisor is Actor.RepointableActorRef { IsStarted: false });
        if (_running != own || host.Starts != own.Value.Starts || host.Node.State == NodeState.Down)
            return;
        open(host, _last?.Source, _model.StartsLate).Via(own.Value.Stop.Token.AsFlow<ReadEvent>(cancelGracefully: true))
            .Where(_ => _running == own).Select(read => Add(host, read))
            .RunWith(Sink.OnComplete<ReadEvent>(() => End(new InvalidOperationException("A live stream has ended.")), End), materializer);

        void End(Exception failure)
        {
            if (_running == own)
                Failed(failure.GetBaseException());
        }
    }

    private ReadEvent Add(Host host, ReadEvent read)
    {
        clients.Log.Means($"position {read.Position} of {name}", $"{read.Value}");
        clients.Run.Count("event read");
        if (read.List is { } list && Covers(list))
            _model.Add(list, read.Value, (read.Source as Aggregates.RegionEvent)?.Shard ?? 0);
        Processed?.Invoke(host, read.Source);
        return _last = read;
    }

    private void Failed(Exception failure)
    {
        Stop();
        clients.Run.Count($"reader got {failure.GetType().Name}");
        clients.Run.Note(_lastError = $"{name} after {_last?.Position}: {failure.Message}");
        if (failure is SmrRejectedException)
            return;
        var start = failure is SmrEventsGoneException gone ? _model.StartAfter(gone, MayBeTrimmed) : ReaderStart.FirstEvent;
        var isLost = failure is SmrInvalidPositionException or SmrCommandFailedException && MayHaveLostPosition();
        if (start == ReaderStart.FirstEvent && !isLost)
            clients.Run.Fail(Violations.UnexpectedError, $"{name} has failed after {_last?.Position}: {failure}");
        _model.Discard(isLost);
        _model = new ReadModel(clients.Run, clients.Log, name, start);
        _last = null;
    }

    // A second fork may lose the gap of the first, into which the reader has advanced.
    private bool MayHaveLostPosition()
    {
        var histories = clients.Log.Histories();
        if (histories.Last != 1 || !IsAtLastEvent || _last is not { Value: var value })
            return histories.Last > 0;
        var write = clients.Log.Operations.Find(one => one.Steps.Any(step => step.Values.Contains(value)))?.Attempts[0];
        return write is not { Answer.IsDone: true } || !histories.Binds(write, histories.Last);
    }
}
