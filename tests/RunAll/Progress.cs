using System.Diagnostics;

namespace RunAll;

/// <summary>Prints each step with the elapsed time, and names the running tests whenever the output has been silent for a while.</summary>
internal sealed class Progress : IDisposable
{
    private static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(30);

    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly Lock _lock = new();
    private readonly Dictionary<TestRun, TimeSpan> _startedAt = [];
    private readonly Timer _reminder;
    private int _finished;

    public Progress() => _reminder = new Timer(_ => Remind());

    /// <summary>The number of runs in the whole schedule.</summary>
    public int Total { get; set; }

    public void Report(string line)
    {
        Console.WriteLine($"[{(int)_clock.Elapsed.TotalMinutes:00}:{_clock.Elapsed.Seconds:00}] {line}");
        _reminder.Change(MaxSilence, MaxSilence);
    }

    public void OnStarted(TestRun run)
    {
        lock (_lock)
            _startedAt.Add(run, _clock.Elapsed);
    }

    public void OnFinished(TestRun run, RunResult result)
    {
        lock (_lock)
        {
            _startedAt.Remove(run, out var start);
            if (result.Counts.Failed > 0)
                Console.WriteLine(result.Output);
            Report($"{++_finished}/{Total} {run.Name} in {(_clock.Elapsed - start).TotalSeconds:0} s: {result.Counts}");
        }
    }

    public void Dispose() => _reminder.Dispose();

    private void Remind()
    {
        lock (_lock)
        {
            if (_startedAt.Count > 0)
                Report($"Running {string.Join(", ", _startedAt.Keys.Select(static run => run.Name))}");
        }
    }
}
