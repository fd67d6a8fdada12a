using Akka.Actor;
using Akka.Smr.Aggregates;
using Akka.Smr.Product.Simulation.Oracle;
using Akka.Smr.Product.Simulation.Workloads.Lists;
using Akka.Smr.Projections;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Product.Simulation.Workloads.Projections;

/// <summary>
/// Runs a subscriber of some regions on all nodes of both sites, while an operator pauses and resumes it. Its calls fail or take long at
/// times. No fork takes back what it has handled, and it must never stop.
/// </summary>
internal sealed class SubscribedRegions(ClientPool clients, params string[] regions)
{
    private const string Name = "outside";

    private static readonly TimeSpan OperationTimeout = TimeSpan.FromSeconds(10);

    private readonly SeededRandom _random = clients.Run.World.RandomOf("subscriber");
    private readonly List<(string Region, string Id, int Value)> _handled = [];
    private readonly Dictionary<string, int> _valuesByKey = [];
    private readonly Dictionary<Host, int> _starts = [];

    private IRun Run => clients.Run;

    // Half of the seeds do without it, to save time.
    private bool IsUsed => Run.World.Seed % 2 == 1;

    private IEnumerable<Host> Hosts => Run.Hosts.Where(host => host.IsRunning && _starts.GetValueOrDefault(host, -1) == host.Starts);

    public void Start(Host host)
    {
        if (host.IsClone || !IsUsed)
            return;
        _starts[host] = host.Starts;
        clients.Watch(host.Smr.RunSubscriber(regions, new Recorder(this, host)));
    }

    /// <summary>Does what an operator may do at any time.</summary>
    public void Operate(Host host)
    {
        if (Hosts.Contains(host) && host.Smr.Projections() is [var status, ..]
            && _random.Chance(status.IsPausedByOperator ? 0.2 : 0.01))
            clients.Watch(Toggle(host, pauses: !status.IsPausedByOperator));
    }

    /// <summary>Describes an event of the final lists that the subscriber lacks, or has got out of order; null if there is none.</summary>
    public string? Difference(IEnumerable<KeyValuePair<ListId, int[]>> final)
    {
        if (!IsUsed)
            return null;
        var statuses = Hosts.Where(host => host.Site == Run.Primary).ToDictionary(
            static host => host, static host => host.Smr.Projection(Name).Status);
        if (statuses.FirstOrDefault(static one => one.Value.IsPausedByOperator).Key is { } paused)
            clients.Watch(Toggle(paused, pauses: false));
        foreach (var (list, values) in final)
        {
            var handled = _handled.Where(one => one.Region == list.Part && one.Id == list.Name).Select(static one => one.Value).ToList();
            if (!(Run.Forks.Count == 0 ? handled.Distinct().SequenceEqual(values) : HasInOrder(handled, list, values)))
            {
                return $"The subscriber has got [{string.Join(' ', handled)}] of {list}, but the list is [{string.Join(' ', values)}]. "
                    + string.Join(' ', statuses.Values);
            }
        }

        Run.Count("subscriber's events checked");
        return null;
    }

    /// <summary>Events of lost histories may lie between those of the list. A promotion may have lost the older ones.</summary>
    private bool HasInOrder(List<int> handled, ListId list, int[] values)
    {
        var lostBefore = Run.Forks.Where(fork => fork.MayLackEvents.Any(group => group.Split('.')[0] == list.Part))
            .Max(static fork => fork.EndedAt);
        var next = 0;
        foreach (var value in values.SkipWhile(value => SentAt(value) <= lostBefore))
        {
            next = handled.IndexOf(value, next) + 1;
            if (next == 0)
                return false;
        }

        return true;
    }

    // A timer or an effect appends the negation of its cause's value.
    private TimeSpan? SentAt(int value) =>
        clients.Log.Operations.Find(write => write.Steps.Any(step => step.Values.Contains(Math.Abs(value))))?.Attempts[0].SentAt;

    private async Task Toggle(Host host, bool pauses)
    {
        using var timeout = new TaskClock(host.System).Timeout(OperationTimeout);
        var subscriber = host.Smr.Projection(Name);
        try
        {
            await (pauses ? subscriber.Pause(timeout.Token) : subscriber.Resume(timeout.Token));
            Run.Count(pauses ? "subscriber paused" : "subscriber resumed");
        }
        catch (Exception failure) when (failure is OperationCanceledException or AkkaException)
        {
            Run.Count($"operation on a subscriber got {failure.GetType().Name}");
        }
    }

    private async Task Handle(Host host, IReadOnlyList<AggregateEvent> events, CancellationToken cancellation)
    {
        Run.Count(host.Site == Run.Primary ? "subscriber called at the primary" : "subscriber called during a change of sites");
        if (!clients.IsStopped && _random.Chance(0.02))
            await new TaskClock(host.System).Delay(_random.Next(TimeSpan.Zero, TimeSpan.FromSeconds(15)), cancellation);
        foreach (var happened in events)
        {
            if (!clients.IsStopped && _random.Chance(0.01))
                throw new IOException("The broker is down.");
            if (happened.Event is not Appended { Value: var value })
                continue;
            if (!_valuesByKey.TryAdd(happened.Key, value) && _valuesByKey[happened.Key] != value)
                Run.Fail(Violations.Reader, $"The key {happened.Key} names both {_valuesByKey[happened.Key]} and {value}.");
            _handled.Add((happened.Region, happened.AggregateId, value));
        }
    }

    private sealed class Recorder(SubscribedRegions owner, Host host) : EventSubscriber(SubscribedRegions.Name, StartAt.Beginning)
    {
        // A promotion may lose older events.
        public override bool AcceptsTrimmedFeed => true;

        public override Task Handle(IReadOnlyList<AggregateEvent> events, CancellationToken cancellationToken) =>
            owner.Handle(host, events, cancellationToken);
    }
}
