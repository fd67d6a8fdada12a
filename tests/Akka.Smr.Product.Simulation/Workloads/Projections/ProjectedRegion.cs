using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Projections;
using Akka.Smr.Product.Simulation.Oracle;
using Akka.Smr.Product.Simulation.Workloads.Lists;
using Akka.Smr.Projections;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Product.Simulation.Workloads.Projections;

/// <summary>
/// Runs a projection of some regions on all nodes of both sites. After a stop, which only a fork may cause, the operator deploys the
/// next version, node by node.
/// </summary>
internal sealed class ProjectedRegion(ClientPool clients, string[] regions, string? formerSource = null)
{
    private static readonly ProjectionSettings Settings = new(TakeoverAfter: TimeSpan.FromSeconds(3), MaxLag: TimeSpan.FromMinutes(1));
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(10);

    private readonly ProjectionDatabase _database = new(clients) { FormerSource = formerSource };
    private readonly Dictionary<Host, Runner> _runners = [];
    private ProjectionIdentity _deployed = new($"of-{regions[0]}", Version: 1, ProjectionIdentity.SourceOf(regions), IsOfRegion: true);
    private bool _isRebuilt;

    private IRun Run => clients.Run;

    /// <summary>Starts the deployed version on a node, unless it runs there.</summary>
    public void Deploy(Host host)
    {
        if (_runners.TryGetValue(host, out var old) && old.Starts == host.Starts)
        {
            if (old.Projection == _deployed)
                return;
            old.Stop.Cancel();
        }

        var context = new ProjectionContext(host.Smr, _deployed, _database.ConnectFrom(host), Settings);
        var runner = _runners[host] = new Runner(host.Starts, _deployed, new ProjectionClient(context), new CancellationTokenSource());
        clients.Watch(RunUntilStop(context, runner.Stop.Token));
    }

    /// <summary>Does what an operator may do at any time.</summary>
    public void Operate(Host host)
    {
        if (clients.Random.Chance(0.3))
            Deploy(host);
        if (clients.Random.Chance(0.05))
            _database.BackUp();
        else if (clients.Random.Chance(0.01))
            _database.Restore();
        else if (clients.Random.Chance(0.005))
            RaiseVersion();
    }

    /// <summary>Checks that the table has the values of an acknowledged write when a wait for them returns.</summary>
    public async Task ReadOwnWrite(Host host, ListId list, int[] values, TimeSpan sentAt, Func<bool> isJudged)
    {
        if (!_runners.TryGetValue(host, out var runner) || runner.Starts != host.Starts)
            return;
        var (rollbacks, isOfAll) = (_database.Rollbacks, clients.Random.Chance(0.3));
        using var timeout = new TaskClock(host.System).Timeout(WaitTimeout);
        try
        {
            await (isOfAll
                ? runner.Client.WaitUntilCurrent(timeout.Token)
                : runner.Client.WaitFor(list.Part, list.Name, timeout.Token));
        }
        catch (Exception failure) when (failure is OperationCanceledException or SmrRejectedException
            || (failure is InvalidOperationException && (Run.Forks.Count > 0 || runner.Stop.IsCancellationRequested)))
        {
            Run.Count($"wait for a projection got {failure.GetType().Name}");
            return;
        }

        if (clients.HasForkedSince(sentAt) || _database.Rollbacks != rollbacks || !isJudged())
            return;
        Run.Count("wait for a projection checked");
        var wait = isOfAll ? "WaitUntilCurrent" : "WaitFor";
        if (values.Except(_database.Events.Select(ValueOf)).ToList() is [var missing, ..])
            Run.Fail(Violations.Reader, $"{wait} on {host} has returned without {missing} of {list}.");
    }

    /// <summary>Describes how the table differs from the final lists; null if it has each of their events once, in order.</summary>
    public string? Difference(IEnumerable<KeyValuePair<ListId, int[]>> final)
    {
        foreach (var host in Run.Hosts.Where(static host => host.IsRunning))
            Deploy(host);
        var lists = final.ToList();
        var start = _deployed.AcceptsTrimmedFeed ? ReaderStart.AfterPromotion : ReaderStart.FirstEvent;
        var model = new ReadModel(Run, clients.Log, _deployed.Subject, start);
        foreach (var happened in _database.Events.DistinctBy(ValueOf))
        {
            if (lists.Find(list => IsOf(list.Key, happened)).Key is { } list)
                model.Add(list, ValueOf(happened));
        }

        var repeated = _database.Events.Where(happened => lists.Exists(list => IsOf(list.Key, happened)))
            .CountBy(ValueOf).FirstOrDefault(static value => value.Value > 1);
        var difference = _database.Row.Version < _deployed.Version ? $"{_deployed.Subject} has not begun its version."
            : repeated.Value > 1 ? $"{_deployed.Subject} has {repeated.Key} twice."
            : model.Difference(lists);
        var statuses = _runners.Values.Select(static runner => runner.Client.Status);
        return difference is null ? null : $"{difference} {_database.Row} {string.Join(' ', statuses)}";
    }

    /// <summary>Begins the rebuild whose order is compared, and returns true. Later calls do nothing.</summary>
    public bool BeginLastRebuild()
    {
        if (_isRebuilt)
            return false;
        _isRebuilt = true;
        RaiseVersion();
        return true;
    }

    /// <summary>Compares the order of the last rebuild with those of all earlier runs, and with that of the callers.</summary>
    public void CheckOrder()
    {
        var checker = new EventOrderChecker(Run, clients.Log, _deployed.Subject);
        foreach (var live in _database.TablesBeforeForks[..^1])
        {
            // A write that a fork has lost may be repeated. Its value is then that of another event, with a later time.
            var kept = live.Select(static one => (ValueOf(one), one.At)).ToHashSet();
            checker.CheckRepeated(ValuesOf(live), ValuesOf(_database.Events.Where(one => kept.Contains((ValueOf(one), one.At)))));
            checker.CheckCauses(ValuesOf(live));
        }

        static List<int> ValuesOf(IEnumerable<AggregateEvent> events) => [.. events.Select(ValueOf).Where(static value => value != 0)];
    }

    private static bool IsOf(ListId list, AggregateEvent happened) => list.Part == happened.Region && list.Name == happened.AggregateId;

    private static int ValueOf(AggregateEvent happened) => (happened.Event as Appended)?.Value ?? 0;

    private void RaiseVersion() => _deployed = _deployed with
    {
        Version = _deployed.Version + 1,
        AcceptsTrimmedFeed = Run.Forks.Any(fork => fork.MayLackEvents.Any(group => regions.Contains(group.Split('.')[0]))),
    };

    private async Task RunUntilStop(ProjectionContext context, CancellationToken stop)
    {
        try
        {
            await new ProjectionRunner(context).Run(stop);
        }
        catch (ProjectionStoppedException stopped) when (Run.Forks.Count > 0)
        {
            Run.Count("projection stopped by a fork");
            Run.Note($"{context.Projection.Subject} has stopped: {stopped.Message}");
            if (context.Projection == _deployed)
                RaiseVersion();
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            Run.Count("projection replaced on a node");
        }
    }

    private sealed record Runner(int Starts, ProjectionIdentity Projection, ProjectionClient Client, CancellationTokenSource Stop);
}
