using System.Text.Json;
using Akka.Actor;
using Akka.Smr.Aggregates;
using Akka.Smr.Calls;

namespace Akka.Smr.Product.Simulation.Workloads.Sagas;

/// <summary>
/// Runs sagas of three steps, with a compensation and a deadline. In the end every saga must have all its answers, and pass the
/// <see cref="TourOracle"/>. Consecutive sagas share their stalls, so that a wrong reply shows in its position.
/// </summary>
internal sealed class SagaWorkload(IRun run) : IWorkload
{
    public const string Stalls = "stalls";

    private const string Tours = "tours";
    private const int ToursPerStall = 3;
    private const int WatchedTours = 6;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly SeededRandom _random = run.World.RandomOf(Tours);
    private readonly List<SentTour> _tours = [];

    public IReadOnlyList<Part> Parts { get; } = [new Part(Tours, IsRegion: true), new Part(Stalls, IsRegion: true)];

    public long Acknowledged { get; private set; }

    private Host Server =>
        _random.Pick([.. run.Hosts.Where(host => host is { IsRunning: true, IsClient: false } && host.Site == run.Primary)]);

    public string Settings(Host host) => string.Concat(Parts.Select(part => $$"""
        akka.smr.regions.{{part.Name}} {
          state = {{run.Choose($"{part.Name} state", "memory", "disk")}}
          awake-aggregates = {{run.World.RandomOf($"awake {part.Name} {host} {host.Release}").Pick([1, 1000])}}
          group { {{Lists.EffectWorker.Settings}} }
        }

        """));

    public void Start(Host host)
    {
        if (host.IsClient)
        {
            host.Smr.StartAggregatesProxy(Stalls);
            host.Smr.StartAggregatesProxy(Tours);
            return;
        }

        host.Smr.StartAggregates(Stalls, Props.Create<Stall>(run.World.RandomOf($"faults of {host} {host.Starts}")));
        host.Smr.StartAggregates(Tours, Props.Create<Tour>());
    }

    public void Tick()
    {
        if (run.Pick(_random) is not { } host)
            return;
        foreach (var open in _tours.TakeLast(WatchedTours).Where(static tour => tour.FinishedAt is null))
            _ = Observe(host, open);
        if (_random.Chance(0.6))
            _ = StartOne(host);
    }

    public async Task<bool> Probe(Host host)
    {
        var results = await Task.WhenAll(Parts.Select(part => host.Smr.Aggregates(part.Name).Execute("probe", new Touch())));
        return Array.TrueForAll(results, static result => result.IsDone);
    }

    public void Verify()
    {
        var deadline = run.World.Now + Patience;
        var finished = _tours.ConvertAll(sent => Read<TourState>(Tours, sent.Id, deadline, static tour => tour.OpenCalls() == 0));
        Dictionary<string, StallState?> stalls = [];
        foreach (var id in _tours.SelectMany(static sent => sent.Start.Stalls).Distinct())
            stalls[id] = Read<StallState>(Stalls, id, deadline + Patience, static _ => true);
        if (finished.Contains(null) || stalls.ContainsValue(null))
            return;
        foreach (var (sent, tour) in _tours.Zip(finished))
        {
            var bookings = sent.Start.Stalls.SelectMany(id => stalls[id]!.Bookings.Select(static (booked, at) => (booked, at)));
            Judge(sent, tour!, [.. bookings.Where(one => one.booked.Book.Tour == sent.Id)]);
        }
    }

    private async Task StartOne(Host host)
    {
        var number = _tours.Count;
        var start = new StartTour(
            [.. Enumerable.Range(0, 3).Select(step => $"stall-{number / ToursPerStall}-{step}")],
            RefusedStep: _random.Chance(0.3) ? _random.Next(3) : -1,
            TimeSpan.FromMilliseconds(_random.Next(_random.Pick([60, 2000, 60_000]))));
        var sent = new SentTour($"tour-{number}", start, run.World.Now);
        _tours.Add(sent);
        var options = new AggregateCallOptions { IfVersion = AggregateVersion.None, Metadata = { [Tour.Tenant] = sent.Tenant } };
        var result = await host.Smr.Aggregates(Tours).Execute(sent.Id, start, options);
        sent.IsStarted = result.IsDone;
        Acknowledged += result.IsDone ? 1 : 0;
        if (result.Failure == SmrFailure.Threw)
            run.Fail("saga failed", $"The start of {sent.Id} has failed: {result.Detail}");
    }

    private async Task Observe(Host host, SentTour sent)
    {
        var read = await host.Smr.Aggregates(Tours).Query<TourState>(sent.Id, new Show(), ReadConsistency.Linearizable);
        if (read is { IsDone: true, Value.Turns: [_, ..] } && read.Value.OpenCalls() == 0)
            sent.FinishedAt ??= run.World.Now;
    }

    /// <summary>Reads a state until it is final. Returns null if the run has failed instead.</summary>
    private T? Read<T>(string region, string id, TimeSpan deadline, Func<T, bool> isFinal)
        where T : class
    {
        while (true)
        {
            var read = run.World.RunUntil(Server.Smr.Aggregates(region).Query<T>(id, new Show(), ReadConsistency.Linearizable), Patience);
            if (read.IsDone && isFinal(read.Value!))
                return read.Value;
            if (run.World.Now > deadline)
            {
                run.Fail("saga stuck", $"{id} has not finished: {read.Detail ?? JsonSerializer.Serialize(read.Value)}");
                return null;
            }

            run.World.RunFor(TimeSpan.FromSeconds(1));
        }
    }

    private void Judge(SentTour sent, TourState tour, List<(Booked Booked, int Position)> bookings)
    {
        var isExact = run.Forks.All(fork => sent.SentAt > fork.EndedAt || (sent.FinishedAt < fork.KeptBefore && IsIntact(fork)));
        var isLost = sent.IsStarted && tour.Turns.Length == 0;
        var problem = TourOracle.FindRepetition(sent.Tenant, tour, bookings)
            ?? (!isExact ? null : isLost ? "It was acknowledged, but is missing." : TourOracle.FindDifference(tour, bookings));
        if (problem is not null)
            run.Fail("saga inexact", $"{sent.Id}: {problem} {JsonSerializer.Serialize(tour)} {string.Join(", ", bookings)}");

        var end = tour.Turns.Length == 0 ? "not started"
            : Array.Find(tour.Turns, static turn => turn.Cancels) is not { } cancel ? "completed"
            : cancel.Answered is null ? "expired"
            : "refused";
        run.Count(isExact ? $"saga {end}" : "saga during a fork");

        static bool IsIntact(Fork fork) => !fork.Damaged.Overlaps([Tours, Stalls]);
    }

    private sealed record SentTour(string Id, StartTour Start, TimeSpan SentAt)
    {
        public string Tenant => $"tenant of {Id}";

        public bool IsStarted { get; set; }

        /// <summary>The time by which a read has shown that the tour has all its answers; null if none has.</summary>
        public TimeSpan? FinishedAt { get; set; }
    }
}
