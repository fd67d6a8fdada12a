using System.Globalization;

namespace TwoSites;

/// <summary>The six nodes on this machine: e1 to e3 at the site east, and w1 to w3 at the site west.</summary>
/// <param name="Ports">The nodes' ports for Akka.Remote, followed by those for HTTP.</param>
/// <param name="Folder">The parent of all nodes' data folders.</param>
internal sealed record Layout(IReadOnlyList<int> Ports, string Folder)
{
    public const string East = "east";
    public const string West = "west";

    /// <summary>The operators' token. A real application reads it from its configuration.</summary>
    public const string Token = "two-sites-example";

    public static readonly string[] Nodes = ["e1", "e2", "e3", "w1", "w2", "w3"];

    /// <summary>Reads the variables PORTS and DATA. Returns null if PORTS is invalid.</summary>
    public static Layout? FromEnvironment()
    {
        var text = Environment.GetEnvironmentVariable("PORTS") ?? "4101 4102 4103 4104 4105 4106 8101 8102 8103 8104 8105 8106";
        int[] ports = [.. text.Split(' ').Select(port => ushort.TryParse(port, CultureInfo.InvariantCulture, out var number) ? number : 0)];
        var folder = Path.GetFullPath(Environment.GetEnvironmentVariable("DATA") ?? Path.Combine("artifacts", "two-sites"));
        return ports.Length == 2 * Nodes.Length && !ports.Contains(0) ? new Layout(ports, folder) : null;
    }

    public static string SiteOf(string node) => node[0] == 'e' ? East : West;

    public static string[] NodesOf(string site) => Array.FindAll(Nodes, node => SiteOf(node) == site);

    public int PortOf(string node) => Ports[Array.IndexOf(Nodes, node)];

    public string AddressOf(string node) => $"akka.tcp://bank@127.0.0.1:{PortOf(node)}";

    public string UrlOf(string node) => $"http://127.0.0.1:{Ports[Nodes.Length + Array.IndexOf(Nodes, node)]}";

    public string FolderOf(string node) => Path.Combine(Folder, node);

    public string[] MembersOf(string site) => Array.ConvertAll(NodesOf(site), node => $"{node}={AddressOf(node)}");
}
