using Akka.Actor;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Deployments;

/// <summary>Tests that a state whose loss is tolerated is not replaced by a snapshot that release 1.0.0 would not have taken.</summary>
public sealed class LossySnapshotTests
{
    private const string Tolerant = "akka.smr.group.lossy-state = warn";

    [Fact]
    public void Orderly_stop_keeps_the_log_of_a_lossy_state() => SimulatedWorld.Run(1, world =>
    {
        var jars = new Deployment(world, Tolerant, members: 1);
        jars.Group.Start("n1", Jar.With(fee: 0));
        jars.TopUp("n1", 5);

        world.RunUntil(world["n1"].Leave(), Deployment.Soon);
        world.RunUntil(() => world["n1"].State == NodeState.Down, Deployment.Soon);
        jars.Group.Start("n1", Jar.With(fee: 0));

        Assert.Equal(5, jars.LocalFunds("n1"));
    });

    [Fact]
    public void Leader_stores_a_lossy_state_for_a_diverged_follower_only_on_an_operators_request() => SimulatedWorld.Run(2, world =>
    {
        var jars = new Deployment(world, Tolerant);
        foreach (var node in jars.Group.Members)
            jars.Group.Start(node, Jar.With(fee: 0));
        jars.TopUp("n1", 5);
        world.RunFor(TimeSpan.FromSeconds(1));
        var (leader, follower) = (jars.Leader, jars.Followers[0]);
        jars.Redeploy(Jar.With(fee: 1), follower);
        jars.AwaitDiverged(follower);

        _ = jars.Client(leader).ReplaceDivergedState(jars.Member(follower));
        world.RunFor(TimeSpan.FromSeconds(65));

        var status = jars.StatusOf(leader);
        Assert.Equal(0, status.SnapshotIndex);
        Assert.Contains("Call TakeSnapshot", status.SnapshotFault);
        Assert.True(jars.Await(jars.Client(leader).TakeSnapshot()).IsDone);
        jars.AwaitStatus(follower, replaced => replaced.IsHealthy);
    });

    public sealed class Coins
    {
        private readonly List<long> _amounts = [];

        public long Add(long amount)
        {
            _amounts.Add(amount);
            return Sum();
        }

        public long Sum() => _amounts.Sum();
    }

    public sealed class Jar : StateMachineActor
    {
        private Coins _coins = new();

        public Jar(long fee)
        {
            Command<TopUp>(topUp => _coins.Add(topUp.Amount - fee));
            Query<GetFunds>(_ => _coins.Sum());
            Snapshot(() => _coins, saved => _coins = saved);
        }

        public static Props With(long fee) => Props.Create(() => new Jar(fee));
    }
}
