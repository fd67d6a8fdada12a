using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Aggregates.History.Tests.Projections;
using Akka.Smr.Projections;
using Akka.Smr.StateMachines;
using Npgsql;

namespace Akka.Smr.Aggregates.History.Tests.Failover;

/// <summary>Runs the nodes of a cluster in this process, with a group, a region and a projection in one database.</summary>
/// <param name="connectionString">The database, as a role that is no superuser.</param>
internal sealed class FailoverNodes(string connectionString) : IAsyncDisposable
{
    public const string Group = "tally";
    public const string Region = "notes";
    public const string Projection = "texts";

    private readonly List<(ActorSystem System, NpgsqlDataSource Source)> _nodes = [];
    private readonly List<ActorSystem> _running = [];

    public Smr this[int node] => Smr.Get(_nodes[node].System);

    /// <summary>Starts a node, which joins the first one that runs. Returns its number.</summary>
    public int Start()
    {
        var system = ActorSystem.Create("shop", ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = {{Environment.GetEnvironmentVariable("SMR_LOG") ?? "OFF"}}
              stdout-loglevel = OFF
              actor.provider = cluster
              remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
              persistence {
                journal.plugin = akka.persistence.journal.sql
                journal.sql { provider-name = "PostgreSQL.15", connection-string = "{{connectionString}}" }
                snapshot-store.plugin = akka.persistence.snapshot-store.sql
                snapshot-store.sql { provider-name = "PostgreSQL.15", connection-string = "{{connectionString}}" }
              }
              smr {
                group { follow-cluster = on, request-timeout = 90 s }
                groups.{{Group}}.bootstrap-expect = 3
                regions.{{Region}} { expect-nodes = 3, shards = 2 }
              }
            }
            """).WithFallback(SmrDefaults.Config).WithFallback(SqlDefaults.Config));
        _nodes.Add((system, NpgsqlDataSource.Create(connectionString)));
        _running.Add(system);
        Cluster.Cluster.Get(system).Join(Cluster.Cluster.Get(_running[0]).SelfAddress);
        var smr = Smr.Get(system);
        smr.Start(Group, Props.Create<Tally>());
        smr.StartAggregates(Region, Props.Create<Notebook>());
        _ = smr.RunProjection(Region, new Texts(Projection), _nodes[^1].Source);
        return _nodes.Count - 1;
    }

    /// <summary>Waits until a node runs a working member of the group and of each shard.</summary>
    public async Task AwaitMember(int node)
    {
        foreach (var group in new[] { $"{Region}.0", $"{Region}.1", $"{Region}.2", Group })
        {
            await Polling.Until($"node {node} has a replica of {group}", () => HasReplica(node, group));
            await Polling.Until(
                $"node {node} is a member of {group}",
                () => this[node].Status(group),
                static status => status is { IsHealthy: true, Leader: not null, Storage.Repair: null });
        }
    }

    public bool HasReplica(int node, string group) => this[node].Groups.Any(one => one.Name == group && one.HasReplica);

    public Task Leave(int node)
    {
        _running.Remove(_nodes[node].System);
        return CoordinatedShutdown.Get(_nodes[node].System).Run(CoordinatedShutdown.ClrExitReason.Instance);
    }

    /// <summary>Ends a node without a release of its slots.</summary>
    public void Kill(int node)
    {
        _running.Remove(_nodes[node].System);
        ((ExtendedActorSystem)_nodes[node].System).Abort();
    }

    public async Task StopAll()
    {
        var stopped = Task.WhenAll(_running.Select(static system => system.Terminate()));
        _running.Clear();
        await stopped.WaitAsync(Polling.DefaultTimeout);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAll();
        foreach (var (_, source) in _nodes)
            await source.DisposeAsync();
    }
}

/// <summary>Counts its commands, and replies with the count.</summary>
internal sealed class Tally : StateMachineActor<int>
{
    public Tally()
        : base(0)
    {
        Command<Write>(static (count, _) => (count + 1, count + 1));
        Query<Read>(static (count, _) => count);
        Snapshot<int>(static count => [count], 0, static (_, count) => count);
    }
}
