namespace Akka.Smr.TestKit.Scenarios.Sites;

/// <summary>Cancels an operator's call when it reports a step.</summary>
internal sealed class StopAt(string step) : IProgress<string>
{
    public void Report(string value)
    {
        if (value.Contains(step, StringComparison.Ordinal))
            throw new OperationCanceledException();
    }
}
