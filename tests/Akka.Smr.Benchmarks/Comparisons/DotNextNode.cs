using System.Net;
using Akka.Smr.Benchmarks.Nodes;
using DotNext.IO;
using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;

namespace Akka.Smr.Benchmarks.Comparisons;

/// <summary>
/// A node of DotNext.Net.Cluster on its write-ahead log. With <see cref="FlushedLog"/>, it acknowledges a write once a majority has flushed
/// it.
/// </summary>
internal sealed class DotNextNode : RivalNode
{
    // The default creates a file for every 4 KB.
    private const int ChunkBytes = 1024 * 1024;

    private readonly FlushedLog _log;
    private readonly RaftCluster _cluster;

    private DotNextNode(NodeOptions options, FlushedLog log, RaftCluster cluster)
        : base(options) => (_log, _cluster) = (log, cluster);

    public static async Task<INode> Start(NodeOptions options)
    {
        var log = new FlushedLog(
            new WriteAheadLog.Options
            {
                Location = Path.Combine(options.Folder, "log"),
                ChunkSize = ChunkBytes,

                // The fastest strategy for writes, according to its documentation.
                MemoryManagement = WriteAheadLog.MemoryManagementStrategy.PrivateMemory,
            },
            new Nothing(new DirectoryInfo(Path.Combine(options.Folder, "state"))));
        var configuration = new RaftCluster.TcpConfiguration(new IPEndPoint(IPAddress.Loopback, options.Port))
        {
            ConfigurationStorage = null,
            ColdStart = false,

            // The same timeouts as Akka.Smr's defaults, because the machine is fully loaded.
            LowerElectionTimeout = 1_000,
            UpperElectionTimeout = 2_000,
        };
        var members = ((InMemoryClusterConfigurationStorage<EndPoint>)configuration.ConfigurationStorage!)
            .CreateInitialConfigurationBuilder();
        foreach (var port in options.PortsByName().Values)
            members.Add(new IPEndPoint(IPAddress.Loopback, port));
        members.Build();
        var cluster = new RaftCluster(configuration) { AuditTrail = log };
        await cluster.StartAsync(CancellationToken.None);
        return new DotNextNode(options, log, cluster);
    }

    protected override Task<int?> LeaderPort() => Task.FromResult((_cluster.Leader?.EndPoint as IPEndPoint)?.Port);

    protected override async Task<bool> Write(byte[] command)
    {
        try
        {
            await _cluster.ReplicateAsync(command);
            return true;
        }
        catch (Exception failure) when (failure is InvalidOperationException or OperationCanceledException)
        {
            // This node is not the leader, or has lost leadership.
            return false;
        }
    }

    protected override async Task Leave()
    {
        await _cluster.StopAsync(CancellationToken.None);
        await _cluster.DisposeAsync();
        await _log.DisposeAsync();
    }

    /// <summary>
    /// In the library's log, a leader waits for its own flush before it commits, but a follower acknowledges entries before flushing them,
    /// and no setting changes that. This class makes the method by which a follower appends entries wait for the flush.
    /// </summary>
    private sealed class FlushedLog(WriteAheadLog.Options options, IStateMachine machine)
        : WriteAheadLog(options, machine), IPersistentState
    {
        async ValueTask IAuditTrail<IRaftLogEntry>.AppendAsync<TEntry>(
            ILogEntryProducer<TEntry> entries, long startIndex, bool skipCommitted, CancellationToken token)
        {
            await AppendAsync(entries, startIndex, skipCommitted, token);
            await FlushAsync(token);
        }
    }

    /// <summary>A state machine without state, because only the log is measured.</summary>
    private sealed class Nothing(DirectoryInfo folder) : SimpleStateMachine(folder)
    {
        protected override ValueTask RestoreAsync(FileInfo snapshotFile, CancellationToken token) => ValueTask.CompletedTask;

        protected override ValueTask PersistAsync(IAsyncBinaryWriter writer, CancellationToken token) => ValueTask.CompletedTask;

        protected override ValueTask<bool> ApplyAsync(LogEntry entry, CancellationToken token) => ValueTask.FromResult(false);
    }
}
