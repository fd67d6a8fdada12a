using System.Globalization;

namespace Akka.Smr.Benchmarks.Nodes;

/// <summary>The startup options of a node process. Each is passed as one command-line argument.</summary>
/// <param name="Kind">The kind of system that runs in the process.</param>
/// <param name="Name">The member's name.</param>
/// <param name="Port">The loopback port of its actor system.</param>
/// <param name="Peers">The initial members as comma-separated "name=port" pairs.</param>
/// <param name="Folder">The folder for its storage.</param>
/// <param name="Joins">If true, the node waits to be added to the group instead of bootstrapping it.</param>
/// <param name="Settings">
/// Lines of HOCON. Those that begin with "akka." apply to the actor system, and the others go into the group's section.
/// </param>
internal sealed record NodeOptions(
    NodeKind Kind, string Name, int Port, string Peers, string Folder, bool Joins, IReadOnlyList<string> Settings)
{
    public const string SystemName = "bench";

    private const string ShardsAre = $"akka.smr.regions.{NodeConfiguration.Region}.shards = ";

    /// <summary>The number of shards or partitions, as set by <see cref="WithShards"/>.</summary>
    public int Shards => Settings.FirstOrDefault(setting => setting.StartsWith(ShardsAre, StringComparison.Ordinal)) is { } line
        ? int.Parse(line.AsSpan(ShardsAre.Length), CultureInfo.InvariantCulture)
        : 1;

    /// <summary>The benchmark assembly of another build, which runs the node; null for this build.</summary>
    public string? Build { get; init; }

    /// <summary>The actor system's address.</summary>
    public string Address => AddressAt(Port);

    /// <summary>Returns the region's shard count setting, which the competing systems also use.</summary>
    public static string WithShards(int shards) => string.Create(CultureInfo.InvariantCulture, $"{ShardsAre}{shards}");

    public static string AddressAt(int port) => string.Create(CultureInfo.InvariantCulture, $"akka.tcp://{SystemName}@127.0.0.1:{port}");

    /// <summary>Returns the ports of the initial members.</summary>
    public Dictionary<string, int> PortsByName() => Peers.Split(',')
        .Select(peer => peer.Split('='))
        .ToDictionary(peer => peer[0], peer => int.Parse(peer[1], CultureInfo.InvariantCulture), StringComparer.Ordinal);

    public IEnumerable<string> ToArguments() =>
        [Kind.ToString(), Name, Port.ToString(CultureInfo.InvariantCulture), Peers, Folder, Joins.ToString(), .. Settings];

    public static NodeOptions Of(IReadOnlyList<string> args) => new(
        Enum.Parse<NodeKind>(args[0]), args[1], int.Parse(args[2], CultureInfo.InvariantCulture), args[3], args[4], bool.Parse(args[5]),
        [.. args.Skip(6)]);
}
