using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.StateMachines;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.TestKit.Tests.Clusters;

/// <summary>Runs user state machines on simulated nodes. Correct ones pass, and bugs are detected and reported.</summary>
public sealed class SimulatedClusterTests(ITestOutputHelper output)
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    public void An_account_keeps_its_promises_whatever_befalls_its_nodes(int nodes)
    {
        var seeds = Soak.Seeds(regular: 3, soak: 10);
        var report = SimulatedCluster.Run<Account>(seeds, Trouble, new SimulatedClusterSettings { Nodes = nodes });
        output.WriteLine(report.ToString());
        Assert.Equal(seeds, report.Seeds);
        Assert.True(report.Answered > 50 * seeds);
    }

    [Fact]
    public void Every_fault_may_be_dealt_by_hand() => SimulatedCluster.Run<Account>(seeds: 2, cluster =>
    {
        var balance = 0m;
        Assert.Equal(["n1", "n2", "n3"], cluster.Nodes);

        var leader = cluster.Leader();
        cluster.Kill(leader);
        Pay();
        Assert.NotEqual(leader, cluster.Leader());
        cluster.Restart(leader);

        cluster.Pause("n2");
        Pay();
        cluster.Resume("n2");

        leader = cluster.Leader();
        cluster.Partition(leader);
        Pay();
        cluster.Heal();

        foreach (var node in cluster.Nodes)
        {
            cluster.LoseDisk(node);
            Pay();
        }

        foreach (var node in cluster.Nodes)
            cluster.CutPower(node);
        cluster.Heal();
        Pay();
        Assert.Throws<SmrCommandFailedException>(() => cluster.Ask<Balance>(new Withdraw(balance + 1)));
        Assert.Equal(new Balance(balance), cluster.Ask<Balance>(new GetBalance()));

        void Pay() => Assert.Equal(new Balance(++balance), cluster.Ask<Balance>(new Deposit(1)));
    });

    [Fact]
    public void What_a_snapshot_forgets_is_found() => Fails<ForgetfulAccount>(DepositsInTrouble, "ForgetfulAccount fails under seed", "DeterminismCheck.Of<ForgetfulAccount>");

    [Fact]
    public void Chance_of_its_own_is_found() => Fails<RandomAccount>(DepositsInTrouble, "RandomAccount fails under seed", "DeterminismCheck.Of<RandomAccount>");

    [Fact]
    public void A_stale_read_is_found() => Fails<Account>(
        Trouble, new SimulatedClusterSettings { Config = ConfigurationFactory.ParseString("akka.smr.group.read = local") }, "which was not correct at any moment between invocation and reply");

    [Fact]
    public void A_command_that_is_done_twice_is_found()
    {
        // The group keeps two sessions for one second. After it has dropped a client's session, a retry of that client's first command
        // looks like a new command.
        var settings = new SimulatedClusterSettings
        {
            Config = ConfigurationFactory.ParseString("akka.smr.group.sessions { expire-after = 1 s, max-sessions = 2, max-expired-names = 2 }"),
        };
        Fails<Account>(
            static cluster =>
            {
                cluster.Ask<Balance>(new Deposit(1));
                var group = Smr.Get(cluster.World["n1"].System).StartProxy("simulated");
                foreach (var session in (string[])["one", "two", "three", "four", "client-1"])
                {
                    cluster.RunFor(2 * Second);
                    group.Tell(new SmrCommand(new Deposit(1), session, 1));
                }

                cluster.RunFor(Second);
            },
            settings,
            "Deposit { Amount = 1 } (Balance { Value = 1 }) was executed twice: at index");
    }

    [Fact]
    public void A_model_may_say_what_is_right()
    {
        SimulatedCluster.Run<Account>(seeds: 2, Trouble, new SimulatedClusterSettings { Model = ModelWith(interest: 0) });
        Fails<Account>(Trouble, new SimulatedClusterSettings { Model = ModelWith(interest: 1) }, "but the model answers Balance { Value = ");

        static StateMachineModel ModelWith(decimal interest) => StateMachineModel.Of(0m, (balance, message) => message switch
        {
            Deposit deposit => (balance + deposit.Amount + interest, new Balance(balance + deposit.Amount + interest)),
            Withdraw withdraw when withdraw.Amount > balance => throw new InvalidOperationException(),
            Withdraw withdraw => (balance - withdraw.Amount, new Balance(balance - withdraw.Amount)),
            _ => (balance, new Balance(balance)),
        });
    }

    [Fact]
    public void A_seed_that_has_failed_fails_again_and_says_how()
    {
        var settings = new SimulatedClusterSettings { Config = ConfigurationFactory.ParseString("akka.smr.group.read = local") };
        var first = Failure<Account>(Trouble, settings);
        var seed = ulong.Parse(first.Message.Split("under seed ")[1].Split(':')[0], null);

        var again = Assert.Throws<SimulationException>(() => SimulatedCluster.Run<Account>(seeds: 1, Trouble, settings with { FirstSeed = seed }));

        Assert.Equal(first.Message.Split('\n')[0], again.Message.Split('\n')[0]);
        Assert.Contains($"dotnet test -e SMR_SEED={seed} --filter FullyQualifiedName~{nameof(A_seed_that_has_failed_fails_again_and_says_how)}", again.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Misuse_is_refused_with_what_to_do()
    {
        Refuses<ArgumentException>("must not be async", async cluster => await Task.Yield());
        Refuses<ArgumentException>("1 to 9 nodes, but Nodes is 0", Trouble, new SimulatedClusterSettings { Nodes = 0 });
        Refuses<SimulationException>("No call to Account was answered", static cluster => cluster.RunFor(Second));
        Refuses<SimulationException>("Account has no handler for String", static cluster => cluster.Send("hello"));

        static void Refuses<T>(string why, Action<SimulatedCluster> script, SimulatedClusterSettings? settings = null)
            where T : Exception =>
            Assert.Contains(why, Assert.Throws<T>(() => SimulatedCluster.Run<Account>(1, script, settings)).Message, StringComparison.Ordinal);
    }

    private static void Trouble(SimulatedCluster cluster)
    {
        cluster.StartNemesis();
        cluster.StartClients(5, static chance => chance.Next(8) switch
        {
            0 => new GetBalance(),
            1 => new Withdraw(chance.Next(1000)),
            _ => new Deposit(chance.Next(100)),
        });
        cluster.RunFor(20 * Second);
    }

    private static void DepositsInTrouble(SimulatedCluster cluster)
    {
        cluster.StartNemesis();
        cluster.StartClients(5, static chance => new Deposit(chance.Next(100)));
        cluster.RunFor(20 * Second);
    }

    private static void Fails<TMachine>(Action<SimulatedCluster> script, params string[] saying)
        where TMachine : StateMachineBase =>
        Fails<TMachine>(script, new SimulatedClusterSettings(), saying);

    private static void Fails<TMachine>(Action<SimulatedCluster> script, SimulatedClusterSettings settings, params string[] saying)
        where TMachine : StateMachineBase
    {
        var message = Failure<TMachine>(script, settings).Message;
        Assert.All(saying, said => Assert.Contains(said, message, StringComparison.Ordinal));
    }

    private static SimulationException Failure<TMachine>(Action<SimulatedCluster> script, SimulatedClusterSettings settings, [System.Runtime.CompilerServices.CallerMemberName] string test = "")
        where TMachine : StateMachineBase =>
        Assert.Throws<SimulationException>(() => SimulatedCluster.Run<TMachine>(seeds: 30, script, settings, test));
}
