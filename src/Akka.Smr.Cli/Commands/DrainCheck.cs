using System.Text.Json.Nodes;
using Akka.Smr.Cli.Http;

namespace Akka.Smr.Cli.Commands;

/// <summary>Finds the reason why the replicas of a stopped node cannot move to other nodes.</summary>
internal static class DrainCheck
{
    // A larger coordinator group shrinks to this size if no node can replace a member.
    private const int SmallCoordinator = 3;

    /// <summary>Throws a <see cref="CommandException"/> if the node does not answer and its drain cannot finish.</summary>
    public static async Task ThrowIfBlocked(Invocation call, Target region, string node)
    {
        // A node that is only slow may miss one survey.
        if (ObstacleIn(await call.Api.GetIfServed(region.Route("shards")), region, node) is not null
            && ObstacleIn(await call.Api.GetIfServed(region.Route("shards")), region, node) is { } obstacle)
        {
            throw new CommandException(
                ExitCode.Unhealthy, $"Draining {node} cannot finish: it does not answer, and {obstacle} It stays marked as draining.");
        }
    }

    private static string? ObstacleIn(JsonNode? view, Target region, string node)
    {
        var nodes = view.Items("nodes");
        if (nodes.Find(each => each.Text("name") == node) is not { } drained || drained.Is("answers"))
            return null;
        var shards = view.Items("shards").FindAll(shard => MembersOf(shard).Exists(member => member.Text("name") == node));
        if (NamesOf(shards.Where(HasNoMajority)) is { Length: > 0 } lost)
            return $"these groups have no majority: {lost}. Start the stopped nodes, or if they are lost, run smr recover {region.Name}.";
        return NamesOf(shards.Where(HasNoTarget)) is { Length: > 0 } full
            ? $"no other node can take its replicas of {full}. Start another node."
            : null;

        bool HasNoTarget(JsonNode shard) =>
            shard.Text("leaving") != node && !(shard.Number("number") == 0 && MembersOf(shard).Count > SmallCoordinator)
            && !nodes.Exists(other => other.Is("answers") && !other.Is("dismissed")
                && !MembersOf(shard).Exists(member => member.Text("name") == other.Text("name")));
    }

    private static bool HasNoMajority(JsonNode shard) =>
        MembersOf(shard).Count(static member => member.Is("answers")) <= MembersOf(shard).Count / 2;

    private static List<JsonNode> MembersOf(JsonNode shard) =>
        shard.Items("members").FindAll(member => member.Text("name") != shard.Text("joining"));

    private static string NamesOf(IEnumerable<JsonNode> shards) => string.Join(", ", shards.Select(static shard => shard.Text("group")));
}
