using Akka.Event;

namespace Akka.Smr.TestKit.Loop;

/// <summary>
/// The logger of simulated systems, which writes to the trace. It is a ref without an actor, so startup does not have to wait for it.
/// </summary>
internal sealed class TraceLogger : MinimalLogger
{
    private readonly Incarnation _process = Incarnation.Starting;

    protected override void Log(object message)
    {
        if (message is not LogEvent logEvent || _process.State == NodeState.Down)
            return;

        var cause = logEvent.Cause is { } exception ? $" | {exception.GetType().Name}: {exception.Message}" : "";
        var what = $"{logEvent.LogLevel()} {logEvent.LogSource} {logEvent.Message}{cause}";
        _process.Loop.Record(TraceKind.Log, _process, 0, what);
        _process.Loop.Trace.Logged?.Invoke(_process.Node.Name, what);
    }
}
