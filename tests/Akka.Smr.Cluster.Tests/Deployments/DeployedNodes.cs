using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Log;
using Akka.Persistence.Sql;
using Akka.Smr.Deployment;
using Bank;

namespace Akka.Smr.Cluster.Tests.Deployments;

/// <summary>
/// Actor systems configured by the files in <c>hocon/</c>, layered as its README describes. Only the example values are replaced:
/// addresses, ports and folders.
/// </summary>
internal sealed class DeployedNodes : IAsyncDisposable
{
    public const string Group = "accounts";

    private static readonly string Hocon = Path.Combine(Path.GetDirectoryName(SourceFile())!, "../../../hocon");

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-smr-hocon-");
    private readonly string[] _files;
    private readonly string _extraConfig;
    private readonly int[] _ports;
    private ActorSystem? _observer;

    /// <param name="files">File names without .conf, the most specific first.</param>
    /// <param name="extraConfig">HOCON for all nodes, which overrides the files.</param>
    public DeployedNodes(string files, string extraConfig = "")
    {
        _files = files.Split(' ');
        _extraConfig = extraConfig;
        _ports = FreePorts.Take(_files.Contains("one-machine") ? 1 : 3);
        Systems = new ActorSystem?[_ports.Length];
    }

    /// <summary>The actor systems. An element is null if its node is stopped or runs in another process.</summary>
    public ActorSystem?[] Systems { get; }

    private string Protocol => _files.Contains("tls") ? "akka.ssl.tcp" : "akka.tcp";

    /// <summary>Starts all nodes, and waits until they have a leader.</summary>
    public static async Task<DeployedNodes> Start(string files, string extraConfig = "")
    {
        var nodes = new DeployedNodes(files, extraConfig);
        try
        {
            for (var i = 0; i < nodes.Systems.Length; i++)
                nodes.StartNode(i);
            await nodes.AwaitLeader();
            return nodes;
        }
        catch
        {
            await nodes.DisposeAsync();
            throw;
        }
    }

    public static string PathOf(string file) => Path.Combine(Hocon, $"{file}.conf");

    public static Config Read(string file) => ConfigurationFactory.ParseString(File.ReadAllText(PathOf(file)));

    public string AddressOf(int i) => $"{Protocol}://bank@127.0.0.1:{_ports[i]}";

    public void StartNode(int i)
    {
        var config = _files.Select(Read)
            .Aggregate(ConfigurationFactory.ParseString(NodeConfigOf(i)), (over, under) => over.WithFallback(under))
            .WithFallback(SmrDefaults.Config).WithFallback(SqlPersistence.DefaultConfiguration).WithFallback(LogPersistence.DefaultConfig);
        var system = Systems[i] = ActorSystem.Create("bank", DurableSqlite.Setup(config));
        // A group whose state machine is declared in HOCON is already running, so this only looks it up.
        if (_files.Contains("group-in-hocon"))
            Smr.Get(system).StartProxy(Group);
        else
            Smr.Get(system).Start(Group, Props.Create<Account>());
    }

    /// <summary>Starts a node that is not a member and returns its client.</summary>
    public SmrClient Observe()
    {
        var nodeConfig = ConfigurationFactory.ParseString("akka.actor.provider = remote\nakka.remote.dot-netty.tcp.port = 0\n")
            .WithFallback(ConfigurationFactory.ParseString(NodeConfigOf(0)));
        _observer = ActorSystem.Create("bank", nodeConfig.WithFallback(Read("three-nodes")).WithFallback(SmrDefaults.Config));
        Smr.Get(_observer).StartProxy(Group);
        return Smr.Get(_observer).Client(Group);
    }

    public SmrClient Client(int i) => Smr.Get(Systems[i]!).Client(Group);

    /// <summary>Waits until all running nodes follow one leader, and returns the status of one of them.</summary>
    public async Task<GroupStatus> AwaitLeader() => (await Polling.Until(
        "all follow one leader",
        () => Task.WhenAll(Enumerable.Range(0, Systems.Length).Where(i => Systems[i] is not null).Select(Status)),
        all =>
            all.All(status =>
                status is { IsHealthy: true, Leader: not null } && status.Leader == all[0]!.Leader && status.Term == all[0]!.Term)))[0]!;

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(Systems.Append(_observer).OfType<ActorSystem>().Select(system => system.Terminate()));
        _folder.Delete(recursive: true);
    }

    /// <summary>Returns a node's own HOCON: the addresses, ports and folders that replace the example values.</summary>
    public string NodeConfigOf(int i)
    {
        var folder = Directory.CreateDirectory(Path.Combine(_folder.FullName, $"n{i + 1}")).FullName;
        var members = string.Join(", ", _ports.Select((_, n) => $"\"n{n + 1}={AddressOf(n)}\""));
        return $$"""
            {{_extraConfig}}
            akka {
              loglevel = WARNING
              stdout-loglevel = OFF
              smr.group.request-timeout = 10 s
              {{(Systems.Length > 1 ? $"remote.dot-netty.tcp {{ hostname = 127.0.0.1, port = {_ports[i]} }}" : "")}}
              {{(Systems.Length > 1 ? $"smr.groups.{Group}.members = [{members}]" : "")}}
              {{(_files.Contains("log") ? $"persistence.log.folder = \"{folder}\"" : "")}}
              {{(_files.Contains("sqlite") ? $"persistence.journal.sql.connection-string = \"Data Source={folder}/journal.db\"" : "")}}
              {{(_files.Contains("sqlite") ? $"persistence.snapshot-store.sql.connection-string = \"Data Source={folder}/snapshots.db\"" : "")}}
            }
            """;
    }

    /// <summary>Returns a node's group status, or null if the request is rejected.</summary>
    private async Task<GroupStatus?> Status(int i)
    {
        try
        {
            return await Client(i).Status();
        }
        catch (SmrRejectedException)
        {
            return null;
        }
    }

    private static string SourceFile([CallerFilePath] string path = "") => path;
}
