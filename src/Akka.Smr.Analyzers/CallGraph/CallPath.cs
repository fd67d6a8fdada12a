namespace Akka.Smr.Analyzers.CallGraph;

/// <summary>The chain of calls from a state machine's handler to a piece of code.</summary>
internal sealed class CallPath(CallPath? before, string name)
{
    private const int MaxSteps = 6;

    /// <summary>Returns this path extended by one call.</summary>
    public CallPath To(string called) => new(this, called);

    /// <summary>Formats the path for a diagnostic message. Empty if the code is in the handler itself.</summary>
    public override string ToString()
    {
        if (before is null)
            return string.Empty;
        var steps = new List<string>();
        for (var step = this; step is not null; step = step.Before)
            steps.Insert(0, step.Name);
        if (steps.Count > MaxSteps)
        {
            steps.RemoveRange(2, steps.Count - MaxSteps);
            steps.Insert(2, "...");
        }

        return $" (call path: {string.Join(" -> ", steps)})";
    }

    private CallPath? Before => before;

    private string Name => name;
}
