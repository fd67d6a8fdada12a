using System.Text.RegularExpressions;
using Akka.Event;

namespace Akka.Smr.Deployment;

/// <summary>
/// A log filter that limits Akka.Remote's messages about an unreachable node to one per minute. Without it, Akka.Remote logs every
/// connection attempt, twice a second for each node that is down, and no HOCON setting changes that. Copy this file into your project, and
/// add it to the actor system's setup: <c>DurableSqlite.Setup(config).And(UnreachableNodes.Setup())</c>.
/// </summary>
internal sealed partial class UnreachableNodes : LogFilterBase
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private readonly Dictionary<string, DateTime> _lastLogged = new(StringComparer.Ordinal);

    /// <inheritdoc />
    public override LogFilterType FilterType => LogFilterType.Content;

    /// <summary>Creates the filter for one actor system.</summary>
    public static LogFilterSetup Setup() => new([new UnreachableNodes()]);

    /// <inheritdoc />
    public override LogFilterDecision ShouldKeepMessage(LogEvent content, string? expandedMessage = null)
    {
        if (Attempt().Match(expandedMessage ?? "") is not { Success: true } attempt)
            return LogFilterDecision.Keep;
        var node = attempt.Groups["node"].Value.TrimEnd('.', ':', ']');
        lock (_lastLogged)
        {
            // Each logger calls the filter for the same event, and must get the same decision.
            if (_lastLogged.TryGetValue(node, out var last) && content.Timestamp != last && content.Timestamp - last < Interval)
                return LogFilterDecision.Drop;
            _lastLogged[node] = content.Timestamp;
            return LogFilterDecision.Keep;
        }
    }

    [GeneratedRegex(@"(unreachable remote address \[|Association with remote system |AssociationError .*? -> )\[?(?<node>akka[.\w]*://[^\s;,]+)")]
    private static partial Regex Attempt();
}
