using System.Net;
using Akka.Shared.Listeners;

namespace Akka.Smr.Cli.Server;

/// <summary>The settings of a server that come from its command line and environment. <see cref="ServeOptions"/> describes them.</summary>
internal sealed class ServerSettings
{
    public const string SystemName = "smr";
    public const string LedgerName = "ledger";

    public required IPAddress Bind { get; init; }

    public required string Host { get; init; }

    public int PeerPort { get; init; } = ServeOptions.DefaultPeerPort;

    public int HttpPort { get; init; } = ServeOptions.DefaultHttpPort;

    /// <summary>Null if the port is off.</summary>
    public int? EtcdPort { get; init; } = ServeOptions.DefaultEtcdPort;

    /// <summary>Null if the server hosts no topics.</summary>
    public int? KafkaPort { get; init; }

    public required string DataFolder { get; init; }

    public IReadOnlyList<string> Members { get; init; } = [];

    public string? JoinAs { get; init; }

    public string? Zone { get; init; }

    public IReadOnlyList<string> Journals { get; init; } = [];

    public string? ConfigFile { get; init; }

    public string? LedgerPolicy { get; init; }

    public IReadOnlyList<string> LedgerKeys { get; init; } = [];

    public bool IsLedgerPublic { get; init; }

    public string? TlsFolder { get; init; }

    /// <summary>Null if none is given. An empty token admits no client.</summary>
    public string? Token { get; init; }

    public string? ReadOnlyToken { get; init; }

    public bool AllowsUnauthenticated { get; init; }

    public TlsSettings? Tls => TlsFolder is { } folder
        ? new(Path.Combine(folder, "tls.crt"), Path.Combine(folder, "tls.key"), "", Path.Combine(folder, "ca.crt"))
        : null;

    public IEnumerable<(string Option, int Number)> Ports =>
        new[] { ("--peer-port", PeerPort), ("--http-port", HttpPort) }
            .Concat(EtcdPort is { } etcd ? [("--etcd-port", etcd)] : [])
            .Concat(KafkaPort is { } port ? [("--kafka-port", port)] : []);

    public string UrlOf(int port) => $"{(TlsFolder is null ? "http" : "https")}://{Host}:{port}";

    public string AddressOf(string hostAndPort) => $"akka.{(TlsFolder is null ? "" : "ssl.")}tcp://{SystemName}@{hostAndPort}";

    /// <summary>Throws if the settings contradict each other, or would let any machine read and change the data.</summary>
    public void Check()
    {
        var isLocal = IPAddress.IsLoopback(Bind);
        Require(
            isLocal || AllowsUnauthenticated || (TlsFolder is not null && !string.IsNullOrEmpty(Token)),
            $"Other machines can reach {Bind}. Pass --tls and set SMR_TOKEN, or pass --allow-unauthenticated if you trust the network.");
        Require(Host is not ("0.0.0.0" or "[::]"), $"Other nodes cannot connect to {Host}. Pass this machine's name with --host.");
        Require(Uri.CheckHostName(Host) != UriHostNameType.Unknown, $"--host must be a host name or an IP address, but is [{Host}].");
        Require(
            Ports.DistinctBy(static port => port.Number).Count() == Ports.Count(),
            $"The ports must differ, but are {string.Join(", ", Ports.Select(static port => $"{port.Option} {port.Number}"))}.");
        Require(KafkaPort is null || !Journals.Contains("topics"), "--journals must not contain topics, which names the group of topics.");
        Require(
            Members.Count > 0 || (isLocal && JoinAs is null),
            "Pass --members with the same list on all nodes. Without it, each node would have data of its own.");
        Require(!Journals.Contains("coordination"), "--journals must not contain coordination, which names the coordination store.");
        Require(LedgerPolicy is null || !Journals.Contains(LedgerName), $"--journals must not contain {LedgerName}, the ledger's name.");
        Require(
            LedgerPolicy is not null || (LedgerKeys.Count == 0 && !IsLedgerPublic),
            "--ledger-keys and --public-ledger have no effect without --ledger-policy. Pass it too.");
        foreach (var member in Members)
        {
            Require(
                member.Split('=', 2) is [[_, ..], var address] && !address.Contains('/', StringComparison.Ordinal)
                    && Uri.TryCreate(AddressOf(address.Split(' ')[0]), UriKind.Absolute, out var uri) && uri.Port > 0,
                $"Each of --members must have the form n1=host:4051 or \"n1=host:4051 witness\", but one is [{member}].");
        }
    }

    private static void Require(bool condition, string message)
    {
        if (!condition)
            throw new CommandException(ExitCode.Usage, message);
    }
}
