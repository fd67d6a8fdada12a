using System.Globalization;
using System.Net;
using Akka.Smr.Benchmarks.Load;
using Akka.Smr.Benchmarks.Nodes;
using Kommander;
using Kommander.Communication.Grpc;
using Kommander.Discovery;
using Kommander.Time;
using Kommander.WAL;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Akka.Smr.Benchmarks.Comparisons;

/// <summary>
/// A Kommander node with one or more partitions, its log on RocksDB, and gRPC between the nodes, unsecured like Akka.Remote by default. It
/// acknowledges a write once a majority has flushed it. It does not forward requests to the leader, so clients write to the partitions that
/// their own node leads, and it keeps no state. Both save work that a region has to do.
/// </summary>
internal sealed class KommanderNode : RivalNode
{
    private const int Partition = 1;

    // With up to one partition for each node, waiting before a flush would only add latency.
    private const int FewPartitions = 3;

    // With the default of 10 entries, entries already in flight are resent to followers as soon as many clients write.
    private const int MaxEntriesInFlight = 100_000;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    private readonly WebApplication _host;
    private readonly IRaft _raft;

    private KommanderNode(NodeOptions options, WebApplication host, IRaft raft)
        : base(options) => (_host, _raft) = (host, raft);

    public static async Task<INode> Start(NodeOptions options)
    {
        // Kommander prints a line for every closed connection, and all connections close when a node is killed.
        Console.SetOut(TextWriter.Null);
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(
            server => server.Listen(IPAddress.Loopback, options.Port, static listen => listen.Protocols = HttpProtocols.Http2));
        var others = options.PortsByName().Values.Where(port => port != options.Port).Select(port => new RaftNode(EndpointAt(port)));
        var raft = new RaftManager(
            new RaftConfiguration
            {
                NodeName = options.Name,
                NodeId = options.Port,
                Host = "127.0.0.1",
                Port = options.Port,
                GrpcScheme = "http://",
                HttpScheme = "http://",
                TransportSecurity = new RaftTransportSecurityOptions { RequireTls = false },
                BackfillThreshold = MaxEntriesInFlight,

                // The settings that its guides recommend for many partitions. Quiescence and shared threads are on by default.
                InitialPartitions = options.Shards,
                GrpcEnableAppendLogsCoalescing = options.Shards > 1,
                WalGroupCommitLingerMs = options.Shards > FewPartitions ? 2 : 0,
            },
            new StaticDiscovery([.. others]),
            new RocksDbWAL(options.Folder, "log", NullLogger<IRaft>.Instance),
            new GrpcCommunication(),
            new HybridLogicalClock(),
            NullLogger<IRaft>.Instance);
        raft.OnReplicationReceived += static (_, _) => Task.FromResult(true);
        builder.Services.AddSingleton<IRaft>(raft);
        builder.Services.AddKommanderGrpc();
        var host = builder.Build();
        host.MapGrpcRaftRoutes();
        await host.StartAsync();
        _ = raft.JoinCluster();
        return new KommanderNode(options, host, raft);
    }

    public override async Task<object> Answer(NodeRequest request)
    {
        if (request.Verb == Verb.LeadsAny)
            return LedHere().Length > 0;
        if (request.Verb != Verb.Reach)
            return await base.Answer(request);
        var dead = Ports.TryGetValue(request.Member, out var port) ? EndpointAt(port) : null;
        var command = Workload.BytesOf(0, request.Workload!.Bytes);
        await Task.WhenAll(Enumerable.Range(Partition, Options.Shards).Select(partition => Reach(partition, command, dead)));
        return true;
    }

    protected override Func<Task<bool>> RequestsOf(Workload workload, int client)
    {
        if (Options.Shards == 1)
            return base.RequestsOf(workload, client);
        var (command, random) = (Workload.BytesOf(workload.FirstSlot + client, workload.Bytes), new Random(workload.FirstSlot + client));
        var led = LedHere();
        return led.Length > 0
            ? () => Write(led[random.Next(led.Length)], command)
            : throw new InvalidOperationException($"{Options.Name} leads no partition, so its clients have nothing to write to.");
    }

    protected override async Task<int?> LeaderPort()
    {
        if (!_raft.IsInitialized)
            return null;
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(1));
        try
        {
            var leader = await _raft.WaitForLeader(Partition, timeout.Token);
            return int.Parse(leader.AsSpan(leader.LastIndexOf(':') + 1), CultureInfo.InvariantCulture);
        }
        catch (Exception failure) when (failure is OperationCanceledException or RaftException)
        {
            return null;
        }
    }

    protected override Task<bool> Write(byte[] command) => Write(Partition, command);

    protected override async Task Leave()
    {
        await _raft.LeaveCluster(dispose: true);
        await _host.DisposeAsync();
    }

    private int[] LedHere() =>
        [.. Enumerable.Range(Partition, Options.Shards)
            .Where(partition => _raft.GetPartitionLeaderHint(partition) == EndpointAt(Options.Port))];

    private async Task<bool> Write(int partition, byte[] command) => (await _raft.ReplicateLogs(partition, "command", command)).Success;

    /// <summary>
    /// Completes when the partition was written on this node, or is led by another live node. That node receives the same request.
    /// </summary>
    private async Task Reach(int partition, byte[] command, string? dead)
    {
        while (true)
        {
            var leader = _raft.IsInitialized ? _raft.GetPartitionLeaderHint(partition) : null;
            if (leader == EndpointAt(Options.Port) ? await Write(partition, command) : !string.IsNullOrEmpty(leader) && leader != dead)
                return;
            await Task.Delay(PollInterval);
        }
    }

    private static string EndpointAt(int port) => string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{port}");
}
