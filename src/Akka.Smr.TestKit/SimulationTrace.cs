using System.Globalization;
using System.Text;
using Akka.Smr.TestKit.Loop;

namespace Akka.Smr.TestKit;

/// <summary>
/// The sequence of events of a run, always as a running hash and optionally as text. Two runs with the same seed have equal hashes.
/// <see cref="FirstDifference"/> shows where two runs diverge.
/// </summary>
public sealed class SimulationTrace
{
    private const int TailLength = 64;

    private readonly TraceEvent[] _tail = new TraceEvent[TailLength];
    private readonly List<(TraceEvent Event, string Text)>? _lines;
    private long _shown;

    // The events of one step are sorted before they are hashed, because Akka.NET enumerates dictionaries whose order differs between
    // processes.
    private readonly List<TraceEvent> _step = [];

    internal SimulationTrace(bool keepsText) => _lines = keepsText ? [] : null;

    /// <summary>The number of events, excluding log events.</summary>
    public long Count { get; private set; }

    /// <summary>A hash of all events so far, excluding log events.</summary>
    public ulong Hash { get; private set; }

    /// <summary>All events so far, one line each. Empty unless the world was created with <c>keepsText</c>.</summary>
    public IReadOnlyList<string> Lines => _lines is null ? [] : [.. _lines.Select(static line => line.Text)];

    /// <summary>The last events, oldest first.</summary>
    public IReadOnlyList<string> Tail
    {
        get
        {
            EndStep();
            var tail = new List<string>(TailLength);
            for (var i = Math.Max(0, _shown - TailLength); i < _shown; i++)
                tail.Add(_tail[i % TailLength].ToString());
            return tail;
        }
    }

    /// <summary>Describes where two traces diverge, with each one's line and the preceding lines. Returns null if they are equal.</summary>
    public static string? FirstDifference(SimulationTrace one, SimulationTrace other)
    {
        ArgumentNullException.ThrowIfNull(one);
        ArgumentNullException.ThrowIfNull(other);
        if (one.Hash == other.Hash && one.Count == other.Count)
            return null;
        if (one._lines is null || other._lines is null)
            return $"hashes {one.Hash:x16} and {other.Hash:x16} after {one.Count} and {other.Count} events";
        var (first, second) = (Counted(one._lines), Counted(other._lines));
        var line = 0;
        while (line < first.Count && line < second.Count && first[line].Event.Identity == second[line].Event.Identity)
            line++;
        var text = new StringBuilder().Append(CultureInfo.InvariantCulture, $"the traces diverge at line {line}:\n");
        for (var i = Math.Max(0, line - 10); i < line; i++)
            text.Append("   ").Append(first[i].Text).Append('\n');
        text.Append(" 1 ").Append(line < first.Count ? first[line].Text : "(ends)").Append('\n');
        text.Append(" 2 ").Append(line < second.Count ? second[line].Text : "(ends)");
        return text.ToString();
    }

    /// <summary>Receives each log message, after the name of its node.</summary>
    internal Action<string, string>? Logged { get; set; }

    internal void Add(in TraceEvent traceEvent) => _step.Add(traceEvent);

    internal void EndStep()
    {
        if (_step.Count > 1)
            _step.Sort(static (one, other) => one.Identity.CompareTo(other.Identity));
        foreach (var traceEvent in _step)
        {
            if (traceEvent.IsCompared)
                (Count, Hash) = (Count + 1, StableHash.Add(Hash, traceEvent.Identity));
            _tail[_shown++ % TailLength] = traceEvent;
            _lines?.Add((traceEvent, traceEvent.ToString()));
        }

        _step.Clear();
    }

    private static List<(TraceEvent Event, string Text)> Counted(List<(TraceEvent Event, string Text)> lines) =>
        [.. lines.Where(static line => line.Event.IsCompared)];
}
