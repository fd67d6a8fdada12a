using System.Text.Json.Nodes;
using Akka.Smr.Cli.Http;
using Akka.Smr.Hosting.Dashboard;

namespace Akka.Smr.Cli.Commands;

/// <summary>Describes versions and feature levels, given the responses of the routes <c>members</c> and <c>shards</c>.</summary>
internal static class UpgradeNotes
{
    /// <summary>Returns each distinct note once. Unless it applies to all groups and regions, it starts with their names.</summary>
    public static IEnumerable<string> Of(IReadOnlyList<JsonNode> views) =>
        from view in views
        from note in view["upgrade"].Texts("notes")
        group view.Text("region") ?? view.Text("group")! by note into same
        select same.Count() == views.Count ? same.Key : $"{UpgradeView.Abbreviate(same)}: {same.Key}";
}
