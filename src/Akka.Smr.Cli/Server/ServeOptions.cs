using System.CommandLine;
using System.Globalization;
using System.Net;
using Akka.Smr.Cli.Commands;

namespace Akka.Smr.Cli.Server;

/// <summary>The options of <c>smr serve</c>. Each also has an environment variable, such as SMR_HTTP_PORT for <c>--http-port</c>.</summary>
internal sealed class ServeOptions
{
    public const int DefaultPeerPort = 4051;
    public const int DefaultHttpPort = 8080;
    public const int DefaultEtcdPort = 2379;
    public const int DevKafkaPort = 9092;

    private const string ReadOnlyToken = "SMR_READ_ONLY_TOKEN";

    private readonly Option<string?> _members = Text("--members", "The first members, as n1=host:4051,n2=... Default: only this node.");
    private readonly Option<string?> _join = Text("--join-as", "This node's name, if it is to be added to running members.");
    private readonly Option<string?> _host = Text("--host", "The name or address at which others reach this node. Default: --bind.");
    private readonly Option<string?> _bind = Text("--bind", "The IP address to listen on. Default: 127.0.0.1.");
    private readonly Option<string?> _peerPort = Text("--peer-port", $"The Akka.Remote port. Default: {DefaultPeerPort}.");
    private readonly Option<string?> _httpPort = Text("--http-port", $"The port of the dashboard and probes. Default: {DefaultHttpPort}.");
    private readonly Option<string?> _etcdPort = Text("--etcd-port", $"The port of the etcd API, or off. Default: {DefaultEtcdPort}.");
    private readonly Option<string?> _kafkaPort = Text("--kafka-port", "Hosts topics, and serves Kafka's clients on this port.");
    private readonly Option<string?> _data = Text("--data", "This node's data folder. Required.");
    private readonly Option<string?> _zone = Text("--zone", "This node's availability zone.");
    private readonly Option<string?> _journals = Text("--journals", "The names of the journals, separated by commas. Default: journal.");
    private readonly Option<string?> _config = Text("--config", "A HOCON file with further settings.");
    private readonly Option<string?> _tls = Text("--tls", "A folder with tls.crt and tls.key for all ports, and ca.crt for the peers.");
    private readonly Option<string?> _ledgerPolicy = Text("--ledger-policy", "The policy file of a ledger. Default: no ledger.");
    private readonly Option<string?> _ledgerKeys = Text("--ledger-keys", "The files of this node's ledger keys, separated by commas.");
    private readonly Option<bool> _publicLedger = new("--public-ledger") { Description = "Let any client read all entries at /ledger." };

    private readonly Option<bool> _unauthenticated =
        new("--allow-unauthenticated") { Description = "Serve other machines without TLS or without a token." };

    public IEnumerable<Option> All =>
    [
        _data, _members, _join, _host, _bind, _peerPort, _httpPort, _etcdPort, _kafkaPort, _zone, _journals, _config, _tls,
        _unauthenticated, _ledgerPolicy, _ledgerKeys, _publicLedger,
    ];

    public IEnumerable<string> Variables => [.. All.Select(VariableOf), "SMR_TOKEN", ReadOnlyToken];

    /// <summary>Returns the checked settings of a command line.</summary>
    public ServerSettings Read(Invocation call)
    {
        var bindText = Get(_bind) ?? "127.0.0.1";
        var bind = IPAddress.TryParse(bindText, out var address) ? address : throw Invalid(_bind, bindText, "an IP address");
        var settings = new ServerSettings
        {
            Bind = bind,
            Host = Get(_host) ?? new UriBuilder { Host = bind.ToString() }.Host,
            PeerPort = Port(_peerPort) ?? DefaultPeerPort,
            HttpPort = Port(_httpPort) ?? DefaultHttpPort,
            EtcdPort = Get(_etcdPort) == "off" ? null : Port(_etcdPort) ?? DefaultEtcdPort,
            KafkaPort = Port(_kafkaPort),

            // With a default, a start from another working folder would silently begin with empty storage.
            DataFolder = Path.GetFullPath(Get(_data) ?? throw Invalid(_data, "", "a folder on a persistent disk")),
            Members = List(_members),
            JoinAs = Get(_join),
            Zone = Get(_zone),
            Journals = List(_journals) is [_, ..] names ? names : ["journal"],
            ConfigFile = Get(_config),
            TlsFolder = Get(_tls) is { } folder ? Path.GetFullPath(folder) : null,
            Token = call.Token,
            ReadOnlyToken = call.Secret(ReadOnlyToken),
            AllowsUnauthenticated = Flag(_unauthenticated),
            LedgerPolicy = Get(_ledgerPolicy),
            LedgerKeys = List(_ledgerKeys),
            IsLedgerPublic = Flag(_publicLedger),
        };
        settings.Check();
        return settings;

        string? Get(Option<string?> option) => call.Get(option, VariableOf(option));

        bool Flag(Option<bool> option) => call.Get(option) || call.Variable(VariableOf(option)) switch
        {
            null or "false" => false,
            "true" => true,
            var other => throw Invalid(option, other, "true or false"),
        };

        string[] List(Option<string?> option) =>
            Get(option)?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? [];

        int? Port(Option<string?> option) => Get(option) is not { } text ? null
            : ushort.TryParse(text, CultureInfo.InvariantCulture, out var port) && port > 0 ? port
            : throw Invalid(option, text, "a number from 1 to 65535");
    }

    private static Option<string?> Text(string name, string description) =>
        new Option<string?>(name) { Description = description }.NotEmpty();

    private static string VariableOf(Option option) => "SMR" + option.Name[1..].Replace('-', '_').ToUpperInvariant();

    private static CommandException Invalid(Option option, string value, string rule) =>
        new(ExitCode.Usage, $"{option.Name} or {VariableOf(option)} must be {rule}, but is [{value}].");
}
