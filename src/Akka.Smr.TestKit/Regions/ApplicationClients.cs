using Akka.Smr.TestKit.Clusters;

namespace Akka.Smr.TestKit.Regions;

/// <summary>Runs the application's own operations on the nodes. An operation ends with its node's process, and is not repeated.</summary>
internal sealed class ApplicationClients(RegionParts parts)
{
    private static readonly TimeSpan MaxDuration = TimeSpan.FromMilliseconds(50);

    private readonly SeededRandom _random = parts.World.RandomOf("operations");
    private readonly SortedDictionary<string, string> _running = new(StringComparer.Ordinal);
    private int _clients;
    private int _activeClients;
    private long _generation;
    private long _started;

    // The time that the last quick operation took. A slower one has met a fault.
    private TimeSpan _duration = TimeSpan.FromMilliseconds(5);

    /// <summary>The number of operations that have run to their end.</summary>
    public long Completed { get; private set; }

    /// <summary>The number of operations whose node has stopped before their end.</summary>
    public long Interrupted { get; private set; }

    /// <summary>Describes each operation in progress.</summary>
    public IReadOnlyCollection<string> Running => _running.Values;

    /// <summary>Starts a client that runs one operation at a time, each on any running node.</summary>
    public void Start(Func<Smr, SeededRandom, Task> operation)
    {
        var name = $"client {++_clients}";
        var random = parts.World.RandomOf($"application {name}");
        var generation = _generation;
        _activeClients++;
        ScheduleNext();

        void ScheduleNext() =>
            parts.World.After(random.Next(TimeSpan.FromMilliseconds(1), RegionClients.MaxThinkTime), "client", () => parts.Guard(Run));

        void Run()
        {
            if (generation != _generation)
                return;
            if (parts.AreClientsPaused || parts.PickRunning(random) is not { } node)
            {
                ScheduleNext();
                return;
            }

            // An interrupted operation must not share its generator with the next one.
            var task = operation(Smr.Get(node.System), new SeededRandom(random.NextUInt64()));
            Measure(task);
            _running[name] = $"{name} on {node.Name} since {Timeline.Show(parts.World.Now)}";
            new NodeTask(node, task).Then(parts.World, () => parts.Guard(() =>
            {
                OnEnded(name, node, task);
                ScheduleNext();
            }));
        }
    }

    public void Stop()
    {
        _generation++;
        _activeClients = 0;
    }

    /// <summary>
    /// Runs to a random moment of the next operation, if one starts in time. An operation takes milliseconds, so a check at any other
    /// moment would hardly ever see the state between two of its steps.
    /// </summary>
    public void RunIntoOperation(TimeSpan within)
    {
        var before = _started;
        if (_activeClients > 0 && parts.TryRunUntil(() => _started > before, within))
            parts.TryRunUntil(static () => false, _random.Next(TimeSpan.Zero, _duration));
    }

    /// <summary>Runs one operation on any running node, and returns its completed task.</summary>
    public TTask Await<TTask>(Func<Smr, TTask> operation)
        where TTask : Task
    {
        var node = parts.AwaitRunningNode();
        var task = operation(Smr.Get(node.System));
        var running = new NodeTask(node, task);
        parts.RunUntil(() => running.HasEnded, NodeParts.DefaultTimeout, $"an operation does not end. {RegionParts.AwaitAdvice}");
        if (!task.IsCompleted)
        {
            throw new SimulationException(
                $"{node.Name} has stopped during an operation of Await, so its outcome is unknown. Call Await before StartNemesis, "
                + "or after StopNemesis and Heal. To run operations during faults, use StartClients.");
        }

        Completed++;
        return task;
    }

    /// <summary>In production, such an exception ends one request, and is no mistake of the application.</summary>
    private static bool IsDueToFault(Exception? thrown) =>
        thrown is SmrUnknownOutcomeException || (thrown is SmrRejectedException rejected && !ClientProgress.IsPermanent(rejected.Reason));

    private void Measure(Task operation)
    {
        _started++;
        var startedAt = parts.World.Now;
        operation.ContinueWith(
            _ => _duration = parts.World.Now - startedAt is var taken && taken <= MaxDuration ? taken : _duration,
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default);
    }

    private void OnEnded(string name, SimulatedNode node, Task task)
    {
        _running.Remove(name);
        if (IsDueToFault(task.Exception?.InnerException))
        {
            parts.World.CountFault("operation failed");
            parts.Timeline.Add($"an operation of {name} ends with {task.Exception!.InnerException!.GetType().Name}");
            return;
        }

        if (task.IsCompleted)
        {
            task.GetAwaiter().GetResult();
            parts.Progress.Note(task);
            Completed++;
            return;
        }

        Interrupted++;
        parts.World.CountFault("operation interrupted");
        parts.Timeline.Add($"an operation of {name} ends unfinished, because {node.Name} has stopped");
    }
}
