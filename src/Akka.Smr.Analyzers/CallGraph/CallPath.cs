namespace Akka.Smr.Analyzers.CallGraph;

/// <summary>How a state machine comes to run a piece of code: from its handler on, a call a step.</summary>
internal sealed class CallPath(CallPath? before, string name)
{
    private const int MostSteps = 6;

    /// <summary>The next call.</summary>
    public CallPath To(string called) => new(this, called);

    /// <summary>What a message says of it: nothing if it is the handler itself.</summary>
    public override string ToString()
    {
        if (before is null)
            return string.Empty;
        var steps = new List<string>();
        for (var step = this; step is not null; step = step.Before)
            steps.Insert(0, step.Name);
        if (steps.Count > MostSteps)
        {
            steps.RemoveRange(2, steps.Count - MostSteps);
            steps.Insert(2, "...");
        }

        return $" (run by {string.Join(" -> ", steps)})";
    }

    private CallPath? Before => before;

    private string Name => name;
}
