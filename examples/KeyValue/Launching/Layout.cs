using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Akka.Shared;
using KeyValue.Options;

namespace KeyValue.Launching;

/// <summary>
/// The nodes of a data folder and their ports. They are stored in the folder, because the members of a group must keep their addresses.
/// </summary>
internal sealed record Layout(IReadOnlyList<NodeEndpoints> Nodes)
{
    private const string FileName = "nodes.json";

    /// <summary>The value of --peers for every node.</summary>
    public string Peers => string.Join(",", Nodes.Select(node => $"{node.Name}=127.0.0.1:{Text(node.AkkaPort)}"));

    /// <summary>Reads the layout from the folder, or chooses free ports and saves them there.</summary>
    public static Layout Of(string folder)
    {
        var file = Path.Combine(folder, FileName);
        if (Paths.IsFile(file))
            return Read(file);

        var ports = FreePorts(6);
        var layout = new Layout(Enumerable.Range(0, 3).Select(i => new NodeEndpoints($"n{i + 1}", ports[i], ports[i + 3])).ToArray());
        Directory.CreateDirectory(folder);
        File.WriteAllText(file, JsonSerializer.Serialize(layout));
        return layout;
    }

    private static Layout Read(string file)
    {
        try
        {
            return JsonSerializer.Deserialize<Layout>(File.ReadAllText(file)) is { Nodes.Count: > 0 } layout
                ? layout
                : throw new OptionException($"{file} lists no nodes.");
        }
        catch (JsonException failure)
        {
            throw new OptionException($"Cannot read {file}: {failure.Message}");
        }
    }

    /// <summary>Finds free ports below the ephemeral range, where no outgoing connection takes one while its node is down.</summary>
    private static int[] FreePorts(int count) => [.. Enumerable.Range(10_000, 10_000).Shuffle().Where(IsFree).Take(count)];

    private static bool IsFree(int port)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);
}

/// <summary>A node and its ports.</summary>
internal sealed record NodeEndpoints(string Name, int HttpPort, int AkkaPort)
{
    /// <summary>The node's HTTP base URL.</summary>
    public string Url => string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{HttpPort}");
}
