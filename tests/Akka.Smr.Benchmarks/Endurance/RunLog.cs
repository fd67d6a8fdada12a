using System.Collections.Concurrent;
using System.Diagnostics;

namespace Akka.Smr.Benchmarks.Endurance;

/// <summary>Prints what happens, and collects the violations, so that one fault does not end a long run.</summary>
internal sealed class RunLog
{
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly ConcurrentQueue<string> _violations = [];

    public TimeSpan Elapsed => _clock.Elapsed;

    public IReadOnlyCollection<string> Violations => _violations;

    /// <summary>Prints a line with the time of day, which the nodes' logs also have.</summary>
    public void Note(string text) => Console.WriteLine($"{DateTime.UtcNow:HH:mm:ss} {Elapsed.TotalMinutes,5:0.0}  {text}");

    public void Violation(string text)
    {
        _violations.Enqueue(text);
        Note($"VIOLATION {text}");
    }
}
