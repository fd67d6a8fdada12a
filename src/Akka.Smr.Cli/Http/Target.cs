using System.Text.Json.Nodes;

namespace Akka.Smr.Cli.Http;

/// <summary>A group or a region, with the prefix of its routes.</summary>
internal sealed record Target(string Name, bool IsRegion)
{
    private const string GroupPrefix = "group:";
    private const string RegionPrefix = "region:";

    /// <summary>The node's site, whose routes have the same form as a group's.</summary>
    public static Target Site { get; } = Group("site");

    public static Target Group(string name) => new(name, IsRegion: false);

    public static Target Region(string name) => new(name, IsRegion: true);

    /// <summary>Lists the regions of a node, and the groups that belong to none of them.</summary>
    public static async Task<List<Target>> All(NodeApi api)
    {
        var groups = (await api.Get("groups")).Items("groups");
        var regions = await RegionsOf(api);
        var others = groups.Where(group => !regions.Exists(region => IsShardOf(region, group.Text("name")!, group)));
        return [.. others.Select(static group => Group(group.Text("name")!)), .. regions.Select(Region)];
    }

    /// <summary>
    /// Finds out whether a name is that of a group or of a region. The prefixes "group:" and "region:" say so explicitly.
    /// </summary>
    public static async Task<Target> Find(NodeApi api, string name)
    {
        if (name.StartsWith(GroupPrefix, StringComparison.Ordinal))
            return Group(name[GroupPrefix.Length..]);
        if (name.StartsWith(RegionPrefix, StringComparison.Ordinal))
            return Region(name[RegionPrefix.Length..]);

        // A region's name has no dot, so such a name is a group, possibly a shard.
        if (name.Contains('.', StringComparison.Ordinal))
            return Group(name);
        var all = await All(api);
        return all.FindAll(target => target.Name == name) switch
        {
            [var only] => only,
            [] when all.Count == 0 => throw new CommandException(ExitCode.Unavailable, "The node has not started any group yet."),
            [] => throw new CommandException(
                ExitCode.Refused,
                $"The node has no group or region called {name}: choose one of {string.Join(", ", all.Select(static each => each.Name))}."),
            _ => throw new CommandException(
                ExitCode.Usage, $"Both a group and a region are called {name}. Write {GroupPrefix}{name} or {RegionPrefix}{name}."),
        };
    }

    /// <summary>Returns the region of which this target is a shard; null if it is none.</summary>
    public async Task<string?> FindRegion(NodeApi api)
    {
        if (IsRegion || !Name.Contains('.', StringComparison.Ordinal))
            return null;
        var listed = (await api.GetIfServed("groups")).Items("groups").Find(group => group.Text("name") == Name);
        return (await RegionsOf(api)).Find(region => IsShardOf(region, Name, listed));
    }

    public string Route(string path) => $"{(IsRegion ? "regions/" : "")}{Uri.EscapeDataString(Name)}/{path}";

    /// <summary>Returns a route with those query parameters that have a value.</summary>
    public string Route(string path, params IEnumerable<(string Name, object? Value)> query)
    {
        var pairs = query.Where(static pair => pair.Value is not null)
            .Select(static pair => $"{pair.Name}={Uri.EscapeDataString($"{pair.Value}")}");
        return $"{Route(path)}?{string.Join('&', pairs)}";
    }

    public override string ToString() => $"{(IsRegion ? "region" : "group")} {Name}";

    /// <summary>The name decides only if the node has not started the group.</summary>
    private static bool IsShardOf(string region, string group, JsonNode? listed) => listed is not null
        ? listed.Text("region") == region
        : group.Split('.') is [var prefix, ("0" or [not '0', ..]) and var number] && prefix == region && number.All(char.IsAsciiDigit);

    // An application that maps only single groups does not have the route.
    private static async Task<List<string>> RegionsOf(NodeApi api) =>
        (await api.GetIfServed("regions")).Items("regions").ConvertAll(static region => region.Text("name")!);
}
