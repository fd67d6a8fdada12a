using System.Globalization;

namespace Akka.Smr.Benchmarks.Nodes;

/// <summary>How a node's process is started. It travels on the command line, one word each.</summary>
/// <param name="Kind">What runs there.</param>
/// <param name="Name">The member's name.</param>
/// <param name="Port">Where its actor system listens on loopback.</param>
/// <param name="Peers">The founding members as "name=port", with commas between.</param>
/// <param name="Folder">Where its disk is.</param>
/// <param name="Joins">Whether it waits to be added to the group instead of founding it.</param>
/// <param name="Settings">Lines of HOCON: those that begin with "akka." are the actor system's, the others go into the group's section.</param>
internal sealed record NodeOptions(NodeKind Kind, string Name, int Port, string Peers, string Folder, bool Joins, IReadOnlyList<string> Settings)
{
    public const string SystemName = "bench";

    private const string ShardsAre = $"akka.smr.regions.{NodeConfiguration.Region}.shards = ";

    /// <summary>How many shards or partitions there are, by <see cref="WithShards"/>.</summary>
    public int Shards => Settings.FirstOrDefault(setting => setting.StartsWith(ShardsAre, StringComparison.Ordinal)) is { } line
        ? int.Parse(line.AsSpan(ShardsAre.Length), CultureInfo.InvariantCulture)
        : 1;

    /// <summary>The actor system's address.</summary>
    public string Address => AddressAt(Port);

    /// <summary>The region's own setting, which its rivals follow.</summary>
    public static string WithShards(int shards) => string.Create(CultureInfo.InvariantCulture, $"{ShardsAre}{shards}");

    public static string AddressAt(int port) => string.Create(CultureInfo.InvariantCulture, $"akka.tcp://{SystemName}@127.0.0.1:{port}");

    /// <summary>The founding members' ports.</summary>
    public Dictionary<string, int> PortsByName() => Peers.Split(',')
        .Select(peer => peer.Split('='))
        .ToDictionary(peer => peer[0], peer => int.Parse(peer[1], CultureInfo.InvariantCulture), StringComparer.Ordinal);

    public IEnumerable<string> ToWords() =>
        [Kind.ToString(), Name, Port.ToString(CultureInfo.InvariantCulture), Peers, Folder, Joins.ToString(), .. Settings];

    public static NodeOptions Of(IReadOnlyList<string> words) => new(
        Enum.Parse<NodeKind>(words[0]), words[1], int.Parse(words[2], CultureInfo.InvariantCulture), words[3], words[4], bool.Parse(words[5]), [.. words.Skip(6)]);
}
