using System.Globalization;
using System.Text.RegularExpressions;

namespace Akka.Smr.Benchmarks.Nodes;

/// <summary>
/// The total traffic on the connections between some nodes, from the kernel's counters at both ends as reported by <c>ss</c> of iproute2.
/// Other programs on the machine are not counted.
/// </summary>
/// <param name="Payload">Bytes that were sent.</param>
/// <param name="Packets">Packets that were sent, including pure acknowledgements.</param>
internal readonly partial record struct LinkTraffic(double Payload, double Packets)
{
    /// <summary>The headers of Ethernet (14), IPv4 (20), and TCP with its time stamps (32).</summary>
    private const int HeaderBytes = 66;

    /// <summary>The total bytes on the wire, including headers.</summary>
    public double Bytes => Payload + (Packets * HeaderBytes);

    public static LinkTraffic operator -(LinkTraffic left, LinkTraffic right) =>
        new(left.Payload - right.Payload, left.Packets - right.Packets);

    public static LinkTraffic operator /(LinkTraffic traffic, double divisor) => new(traffic.Payload / divisor, traffic.Packets / divisor);

    public static async Task<LinkTraffic> Of(IEnumerable<NodeProcess> nodes)
    {
        var ends = nodes.Select(
            node => string.Create(CultureInfo.InvariantCulture, $"sport = :{node.Options.Port} or dport = :{node.Options.Port}"));
        var result = await new ProcessLauncher("ss", "-tinHO", "state", "established", $"( {string.Join(" or ", ends)} )").Run();
        var text = result.EnsureSuccess().StandardOutput;
        return new LinkTraffic(Sum(BytesSent(), text), Sum(PacketsSent(), text));
    }

    private static double Sum(Regex number, string text) =>
        number.Matches(text).Sum(match => double.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture));

    [GeneratedRegex(@"\bbytes_sent:(\d+)")]
    private static partial Regex BytesSent();

    [GeneratedRegex(@"\bsegs_out:(\d+)")]
    private static partial Regex PacketsSent();
}
