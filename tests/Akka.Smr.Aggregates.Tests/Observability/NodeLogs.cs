using System.Text.RegularExpressions;
using Akka.Smr.TestKit;

namespace Akka.Smr.Aggregates.Tests.Observability;

/// <summary>The lines about groups and regions that simulated nodes have logged since this object was created.</summary>
internal sealed class NodeLogs(SimulatedWorld world)
{
    private readonly int _start = world.Trace.Lines.Count;

    /// <summary>Returns a node's lines that match a regular expression.</summary>
    public List<string> Of(string node, string pattern = "") =>
    [
        .. world.Trace.Lines.Skip(_start).Where(line =>
            line.Contains("Level ", StringComparison.Ordinal)
            && Regex.IsMatch(line, $@"Level \S*akka.tcp://sim@{node}:\S* (Group|Region) ") && Regex.IsMatch(line, pattern)),
    ];
}
