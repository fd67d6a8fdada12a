using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.StateMachines;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.TestKit.Scenarios.Deployments;

/// <summary>Tests the deployments of a <see cref="SimulatedCluster"/>, and replicated actors under them.</summary>
[Trait("Category", "Slow")]
public sealed class DeploymentFaultTests(ITestOutputHelper output)
{
    private const long Limit = 10_000;

    private static readonly SimulatedRelease OtherSettings = new(Props.Create(() => new Jar(Limit)))
    {
        Config = ConfigurationFactory.ParseString("""
            akka.smr.group {
              max-inflight-batches = 3
              digest-interval-entries = 200
              raft { snapshot-after-entries = 500, max-append-entries = 3 }
            }
            """),
    };

    private static readonly SimulatedRelease OtherTypes = new SimulatedRelease(Props.Create<RenamedJar>())
        .WithChangedType<Coins, Savings>().WithChangedType<CoinsAdded, Saved>().WithChangedType<Total, LabelledTotal>();

    private static readonly SimulatedRelease SecondVersion = OtherTypes with { StateMachine = Props.Create<TaxedJar>() };

    private static readonly SimulatedRelease Strict = new(Props.Create(() => new Jar(1000)));

    private static readonly SimulatedClusterSettings Generous = new() { StateMachine = Props.Create(() => new Jar(Limit)) };

    private static readonly SimulatedClusterSettings WithoutSnapshots =
        Generous with { Config = ConfigurationFactory.ParseString("akka.smr.group.raft.snapshot-after-entries = 100000") };

    public static TheoryData<SimulatedRestarts> Restarts => [.. Enum.GetValues<SimulatedRestarts>()];

    private static int Seeds => Soak.Chosen ?? Soak.Seeds(regular: 2, soak: 40);

    [Fact]
    public void Nemesis_deploys_and_rolls_back_harmless_changes_among_all_other_faults()
    {
        var report = SimulatedCluster.Run<Jar>(
            Seeds,
            cluster =>
            {
                StartLoad(cluster);
                cluster.StartNemesis();
                cluster.RunFor(TimeSpan.FromSeconds(40));
            },
            Generous with { Releases = [OtherSettings, OtherTypes, SecondVersion] });

        output.WriteLine(report.ToString());
        Assert.Contains("deployment", report.Faults);
    }

    [Theory]
    [MemberData(nameof(Restarts))]
    public void Harmless_changes_and_their_rollback_stop_no_replica(SimulatedRestarts restarts)
    {
        var report = SimulatedCluster.Run<Jar>(seeds: 1, settings: Generous, script: cluster =>
        {
            StartLoad(cluster);
            cluster.Ask<Total>(new AddCoins(5000));
            cluster.Deploy(OtherSettings, restarts);
            Assert.All(cluster.World.Nodes, node => Assert.Equal(3, InflightBatchesOf(node)));
            cluster.Deploy(OtherTypes, restarts);
            Assert.All(cluster.World.Nodes, node => Assert.Equal(8, InflightBatchesOf(node)));
            Assert.InRange(cluster.Ask<LabelledTotal>(new CountCoins()).Value, 5000, long.MaxValue);
            cluster.RollBack(restarts);
            cluster.Ask<Total>(new CountCoins());
            cluster.Deploy(SecondVersion, restarts);
            cluster.RunFor(TimeSpan.FromSeconds(3));
            Assert.Throws<SmrCommandFailedException>(() => cluster.Ask<LabelledTotal>(new AddCoins(5000)));
        });

        Assert.Equal((3, 1), (report.Faults["deployment"], report.Faults["rollback"]));
        Assert.Equal(
            restarts is SimulatedRestarts.OrderlyOneByOne or SimulatedRestarts.OrderlyAllAtOnce ? 12 : 0,
            report.Faults.GetValueOrDefault("left in good order"));

        static int InflightBatchesOf(SimulatedNode node) => node.System.Settings.Config.GetInt("akka.smr.group.max-inflight-batches");
    }

    [Theory]
    [InlineData(SimulatedRestarts.UncleanOneByOne)]
    [InlineData(SimulatedRestarts.UncleanAllAtOnce)]
    public void Changed_rule_without_a_version_is_reported_and_a_rollback_heals_it(SimulatedRestarts restarts) =>
        SimulatedCluster.Run<Jar>(Seeds, settings: WithoutSnapshots, script: cluster =>
        {
            StartLoad(cluster);
            cluster.Ask<Total>(new AddCoins(5000));
            cluster.RunFor(TimeSpan.FromSeconds(1));
            cluster.StartNemesis(Troubles.Partitions | Troubles.Pauses | Troubles.BadNetwork | Troubles.Clocks);

            var fault = cluster.TryDeploy(Strict, restarts);

            Assert.Contains(nameof(AddCoins), fault);
            cluster.RunFor(TimeSpan.FromSeconds(3));
            cluster.RollBack(cluster.Chance.Pick(Enum.GetValues<SimulatedRestarts>()));
            Assert.InRange(cluster.Ask<Total>(new CountCoins()).Value, 5000, long.MaxValue);
        });

    [Theory]
    [InlineData(SimulatedRestarts.UncleanOneByOne, "the deployment has stopped")]
    [InlineData(SimulatedRestarts.OrderlyAllAtOnce, "needs a new [StateMachineVersion]")]
    public void Changed_rule_fails_the_run_even_if_no_replica_replays_its_command(SimulatedRestarts restarts, string expected)
    {
        var failure = Assert.Throws<SimulationException>(() => SimulatedCluster.Run<Jar>(seeds: 1, settings: Generous, script: cluster =>
        {
            cluster.Ask<Total>(new AddCoins(5000));
            cluster.RunFor(TimeSpan.FromSeconds(1));
            cluster.Deploy(Strict, restarts);
        }));

        Assert.Contains(expected, failure.Message);
        Assert.Contains(nameof(AddCoins), failure.Message);
    }

    [Fact]
    public void Renamed_state_property_without_its_former_name_stops_the_deployment() =>
        SimulatedCluster.Run<Jar>(seeds: 1, settings: Generous, script: cluster =>
        {
            cluster.Ask<Total>(new AddCoins(7));

            var fault = cluster.TryDeploy(new SimulatedRelease(Props.Create<CarelessJar>()).WithChangedType<Coins, CarelessCoins>());

            Assert.Contains(nameof(Coins.Sum), fault);
            cluster.RollBack();
            Assert.Equal(7, cluster.Ask<Total>(new CountCoins()).Value);
        });

    [Fact]
    public void Misuse_names_the_remedy() => SimulatedCluster.Run<Jar>(seeds: 1, settings: Generous, script: cluster =>
    {
        cluster.Ask<Total>(new AddCoins(1));
        Assert.Contains("Call Deploy", Assert.Throws<InvalidOperationException>(() => cluster.RollBack()).Message);
        Assert.Contains("Releases", Assert.Throws<InvalidOperationException>(() => cluster.StartNemesis(Troubles.Deployments)).Message);
        Assert.Throws<ArgumentOutOfRangeException>(() => cluster.Deploy(Strict, (SimulatedRestarts)9));
        Assert.Contains("once", Assert.Throws<ArgumentException>(OtherTypes.WithChangedType<Coins, CarelessCoins>).Message);
    });

    private static void StartLoad(SimulatedCluster cluster)
    {
        cluster.StartClients(3, static random => random.Next(4) == 0 ? new CountCoins() : new AddCoins(random.Next(100)));
        cluster.StartReaders(1);
    }

    public sealed record AddCoins(long Amount);

    public sealed record CountCoins;

    public sealed record Coins(long Sum);

    public sealed record CoinsAdded(long Amount);

    public sealed record Total(long Value);

    public sealed record Savings([FormerName("Sum")] long Balance, string? Owner = null);

    public sealed record Saved([FormerName("Amount")] long Coins, int? Interest = null);

    public sealed record LabelledTotal(long Value, string? Label = null);

    public sealed record CarelessCoins(long Balance);

    public sealed class Jar : StateMachineActor
    {
        private Coins _coins = new(0);

        public Jar(long limit)
        {
            Command<AddCoins>(add =>
            {
                ArgumentOutOfRangeException.ThrowIfGreaterThan(add.Amount, limit);
                Publish(new CoinsAdded(add.Amount));
                return new Total((_coins = new Coins(_coins.Sum + add.Amount)).Sum);
            });
            Query<CountCoins>(_ => new Total(_coins.Sum));
            Snapshot(() => _coins, saved => _coins = saved);
        }
    }

    /// <summary>Has the rules of <see cref="Jar"/>, with renamed and added properties in its state, event and reply.</summary>
    public class RenamedJar : StateMachineActor
    {
        private Savings _savings = new(0);

        public RenamedJar()
        {
            Command<AddCoins>(add =>
            {
                ArgumentOutOfRangeException.ThrowIfGreaterThan(add.Amount, Apply.Version == 1 ? Limit : 1000);
                var amount = add.Amount - (Apply.Version == 1 ? 0 : add.Amount / 10);
                Publish(new Saved(amount));
                return new LabelledTotal((_savings = _savings with { Balance = _savings.Balance + amount }).Balance);
            });
            Query<CountCoins>(_ => new LabelledTotal(_savings.Balance));
            Snapshot(() => _savings, saved => _savings = saved);
        }
    }

    [StateMachineVersion(2, Since = 1)]
    public sealed class TaxedJar : RenamedJar;

    public sealed class CarelessJar : StateMachineActor
    {
        private CarelessCoins _coins = new(0);

        public CarelessJar()
        {
            Query<CountCoins>(_ => new Total(_coins.Balance));
            Snapshot(() => _coins, saved => _coins = saved);
        }
    }
}
