using System.Globalization;

namespace Akka.Smr.TestKit.Loop;

/// <summary>The kinds of event in a trace.</summary>
internal enum TraceKind
{
    Tell,
    Run,
    Timer,
    Open,
    Frame,
    Close,
    Link,
    Disk,
    Node,
    Log,
    Test,
}

/// <summary>
/// One event of a trace. Runs are compared by <see cref="Identity"/>; the rest is only displayed. Log events are displayed but not
/// compared, because Akka.Cluster warns about slow heartbeats by the real clock.
/// </summary>
internal readonly struct TraceEvent(long time, TraceKind kind, uint node, string nodeName, ulong detail, string what, Type? message)
{
    public ulong Identity { get; } = kind == TraceKind.Log
        ? 0
        : StableHash.Add(StableHash.Add((ulong)time, ((ulong)kind << 32) | node), detail);

    /// <summary>True if the event is included when traces are compared.</summary>
    public bool IsCompared => Identity != 0;

    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"{new TimeSpan(time):c} {nodeName} {kind.ToString().ToLowerInvariant()} {what}{(message is null ? "" : " ")}{message?.Name}");
}
