using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.TestKit.Tests.Clusters;

/// <summary>Tests the ordered effects of a replicated actor, whose handler returns no command.</summary>
public sealed class OrderedEffectTests
{
    private readonly List<int> _told = [];
    private int _refused = 2;

    [Fact]
    public void Order_survives_failures_a_failover_and_a_restart_from_snapshots() => SimulatedCluster.Run<Ticker>(seeds: 1, cluster =>
    {
        _told.Clear();
        _refused = 2;
        for (var i = 1; i <= 20; i++)
            Assert.Equal(i, cluster.Ask<int>(new Tick()));
        cluster.Kill(cluster.Leader());
        cluster.RunFor(TimeSpan.FromSeconds(10));
        foreach (var node in cluster.Nodes)
            cluster.Restart(node);
        cluster.RunFor(TimeSpan.FromSeconds(10));
        Assert.Equal([1], _told.Distinct());

        _refused = 0;
        cluster.RunFor(TimeSpan.FromSeconds(20));
        Assert.Equal(Enumerable.Range(1, 20), _told.Distinct());

        // Each effect has ended in the log, so the next leader repeats none.
        _told.Clear();
        cluster.Kill(cluster.Leader());
        cluster.RunFor(TimeSpan.FromSeconds(10));
        Assert.Empty(_told);
    }, Settings());

    private SimulatedClusterSettings Settings() => new()
    {
        Effects = new EffectHandlers().Add<Told>(Tell, static limits => limits.MaxRetryInterval = TimeSpan.FromSeconds(1)).ToProps(),
        Config = "akka.loglevel = ERROR, akka.smr.group.raft { snapshot-after-entries = 5, trailing-entries = 0 }",
    };

    private Task<object?> Tell(Told effect, EffectCall call, CancellationToken cancellationToken)
    {
        if (effect.Count == _refused)
            throw new IOException("The connection was reset.");
        _told.Add(effect.Count);
        return Task.FromResult<object?>(null);
    }

    public sealed record Tick;

    public sealed record Told(int Count);

    public sealed class Ticker : StateMachineActor
    {
        private int _count;

        public Ticker()
        {
            Command<Tick>(_ =>
            {
                Effects.RunInOrder(new Told(++_count));
                return _count;
            });
            Snapshot(() => new Told(_count), saved => _count = saved.Count);
        }
    }
}
