using System.Globalization;

namespace Akka.Smr.TestKit.Clusters;

/// <summary>The latest faults, restarts, deployments and interruptions of a run, for the account of a failure.</summary>
internal sealed class Timeline(SimulatedWorld world)
{
    private const int MaxLines = 15;

    private readonly Queue<string> _lines = [];
    private int _dropped;

    public static string Show(TimeSpan time) => string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:F3} s");

    public void Add(string text)
    {
        _lines.Enqueue($"{Show(world.Now),10}  {text}");
        if (_lines.Count > MaxLines && _lines.TryDequeue(out _))
            _dropped++;
    }

    /// <summary>Lists the lines, and ends with the current time.</summary>
    public override string ToString() =>
        string.Join('\n', _lines.Prepend(_dropped > 0 ? $"The run, after {_dropped} earlier steps:" : "The run:"))
        + $"\n{Show(world.Now),10}  the failure is noticed" + LostAnswers;

    private string LostAnswers => world.Faults.TryGetValue(SimulatedWorld.LostAnswerFault, out var count)
        ? $"\nEffects that ran twice, because the simulation has lost their answer: {count}. A service must recognize the EffectCall.Key."
        : "";
}
