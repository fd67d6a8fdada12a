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

    [Fact]
    public void Correct_state_machine_passes_under_random_faults_on_five_nodes()
    {
        var seeds = Soak.Seeds(regular: 3, soak: 10);
        var report = SimulatedCluster.Run<Account>(seeds, RunWithFaults, new SimulatedClusterSettings { Nodes = 5 });
        output.WriteLine(report.ToString());
        Assert.Equal(seeds, report.Seeds);
        Assert.True(report.Answered > 50 * seeds);
    }

    [Fact]
    public void Every_fault_can_be_injected_manually() => SimulatedCluster.Run<Account>(seeds: 2, cluster =>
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
    public void State_missing_from_a_snapshot_is_detected() =>
        Fails<ForgetfulAccount>(DepositWithFaults, "ForgetfulAccount fails under seed", "DeterminismCheck.Of<ForgetfulAccount>");

    [Fact]
    public void Nondeterministic_random_values_are_detected() =>
        Fails<RandomAccount>(DepositWithFaults, "RandomAccount fails under seed", "DeterminismCheck.Of<RandomAccount>");

    [Fact]
    public void Command_applied_twice_is_detected()
    {
        // The group keeps two sessions for one second. After it has dropped a client's session, a retry of that client's first command
        // looks like a new command.
        var settings = new SimulatedClusterSettings
        {
            Config = ConfigurationFactory.ParseString(
                "akka.smr.group.sessions { expire-after = 1 s, max-sessions = 2, max-expired-names = 2 }"),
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
    public void Replies_are_checked_against_a_custom_model()
    {
        SimulatedCluster.Run<Account>(seeds: 1, RunWithFaults, new SimulatedClusterSettings { Model = ModelWith(interest: 0) });
        Fails<Account>(
            RunWithFaults, new SimulatedClusterSettings { Model = ModelWith(interest: 1) }, "but the model answers Balance { Value = ");

        static StateMachineModel ModelWith(decimal interest) => StateMachineModel.Of(0m, (balance, message) => message switch
        {
            Deposit deposit => (balance + deposit.Amount + interest, new Balance(balance + deposit.Amount + interest)),
            Withdraw withdraw when withdraw.Amount > balance => throw new InvalidOperationException(),
            Withdraw withdraw => (balance - withdraw.Amount, new Balance(balance - withdraw.Amount)),
            _ => (balance, new Balance(balance)),
        });
    }

    [Fact]
    public void Stale_read_is_detected_and_the_error_shows_how_to_rerun_its_seed()
    {
        var settings = new SimulatedClusterSettings { Config = ConfigurationFactory.ParseString("akka.smr.group.read = local") };
        var first = Failure<Account>(RunWithFaults, settings);
        Assert.Contains("which was not correct at any moment between invocation and reply", first.Message, StringComparison.Ordinal);
        var seed = ulong.Parse(first.Message.Split("under seed ")[1].Split(':')[0], null);

        var again = Assert.Throws<SimulationException>(
            () => SimulatedCluster.Run<Account>(seeds: 1, RunWithFaults, settings with { FirstSeed = seed }));

        Assert.Equal(first.Message.Split('\n')[0], again.Message.Split('\n')[0]);
        Assert.Contains(
            $"dotnet test -e SMR_SEED={seed} --filter "
            + $"FullyQualifiedName~{nameof(Stale_read_is_detected_and_the_error_shows_how_to_rerun_its_seed)}", again.Message,
                StringComparison.Ordinal);
    }

    [Fact]
    public void Misuse_is_refused_with_an_explanation()
    {
        Refuses<ArgumentException>("must not be async", async cluster => await Task.Yield());
        Refuses<ArgumentException>("1 to 9 nodes, but Nodes is 0", RunWithFaults, new SimulatedClusterSettings { Nodes = 0 });
        Refuses<SimulationException>("No call to Account was answered", static cluster => cluster.RunFor(Second));
        Refuses<SimulationException>("Account has no handler for String", static cluster => cluster.Send("hello"));

        static void Refuses<T>(string why, Action<SimulatedCluster> script, SimulatedClusterSettings? settings = null)
            where T : Exception =>
            Assert.Contains(
                why, Assert.Throws<T>(() => SimulatedCluster.Run<Account>(1, script, settings)).Message, StringComparison.Ordinal);
    }

    private static void RunWithFaults(SimulatedCluster cluster)
    {
        cluster.StartNemesis();
        cluster.StartClients(5, static random => random.Next(8) switch
        {
            0 => new GetBalance(),
            1 => new Withdraw(random.Next(1000)),
            _ => new Deposit(random.Next(100)),
        });
        cluster.RunFor(20 * Second);
    }

    private static void DepositWithFaults(SimulatedCluster cluster)
    {
        cluster.StartNemesis();
        cluster.StartClients(5, static random => new Deposit(random.Next(100)));
        cluster.RunFor(20 * Second);
    }

    private static void Fails<TMachine>(Action<SimulatedCluster> script, params string[] fragments)
        where TMachine : StateMachineBase =>
        Fails<TMachine>(script, new SimulatedClusterSettings(), fragments);

    private static void Fails<TMachine>(Action<SimulatedCluster> script, SimulatedClusterSettings settings, params string[] fragments)
        where TMachine : StateMachineBase
    {
        var message = Failure<TMachine>(script, settings).Message;
        Assert.All(fragments, fragment => Assert.Contains(fragment, message, StringComparison.Ordinal));
    }

    private static SimulationException Failure<TMachine>(
        Action<SimulatedCluster> script,
        SimulatedClusterSettings settings,
        [System.Runtime.CompilerServices.CallerMemberName] string test = "")
        where TMachine : StateMachineBase =>
        Assert.Throws<SimulationException>(() => SimulatedCluster.Run<TMachine>(seeds: 30, script, settings, test));
}
