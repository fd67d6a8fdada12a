using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Smr.Runtime.Platforms;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Deployments;

/// <summary>
/// Tests that a divergence names the runtime that has computed the logged result. <see cref="Wallet.Strict"/> stands for the same code on
/// a runtime that computes differently.
/// </summary>
public sealed class ChangedRuntimeTests : IDisposable
{
    private const string Hold = "akka.smr-upgrade.hold-feature-level = 10";

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("", 11, 12, "was computed on .NET 11, and this node runs .NET 12")]
    [InlineData("", 12, 13, "was computed on .NET 12, and this node runs .NET 13")]
    [InlineData("", 12, 11, "was computed on .NET 12, and this node runs .NET 11")]
    [InlineData(Hold, 11, 12, "was probably computed on .NET 11, and this node runs .NET 12")]
    [InlineData(Hold, 12, 13, "was probably computed on .NET 11, and this node runs .NET 13")]
    public void Replay_on_another_runtime_names_both_and_a_handler_with_the_old_results_continues(
        string config, int before, int after, string cause) => SimulatedWorld.Run(1, world =>
    {
        var wallets = Funded(world, before, config);

        Restart(world, wallets, "n1", after, Wallet.Strict);

        Assert.Contains(cause, wallets.AwaitDiverged("n1").Fault, StringComparison.Ordinal);
        wallets.Redeploy(Wallet.Generous, "n1");
        Assert.Equal(5120, wallets.LocalFunds("n1"));
    });

    [Theory]
    [InlineData("", 11)]
    [InlineData("", 12)]
    [InlineData(Hold, 11)]
    public void Changed_code_on_the_same_runtime_does_not_name_it(string config, int runtime) => SimulatedWorld.Run(2, world =>
    {
        var wallets = Funded(world, runtime, config);

        wallets.Redeploy(Wallet.Strict, "n1");

        Assert.DoesNotContain(".NET", wallets.AwaitDiverged("n1").Fault, StringComparison.Ordinal);
    });

    [Fact]
    public void Result_below_level_10_is_attributed_to_dotnet_10() => SimulatedWorld.Run(3, world =>
    {
        var wallets = Funded(world, 11);
        EarlierLevel.Leave(9, [world["n1"]]);

        wallets.Group.Start("n1", Wallet.Strict);

        Assert.Contains("was probably computed on .NET 10", wallets.AwaitDiverged("n1").Fault, StringComparison.Ordinal);
    });

    [Fact]
    public void Upgraded_follower_names_the_runtime_of_the_leader() => SimulatedWorld.Run(4, world =>
    {
        var wallets = Funded(world, 12, members: 3);
        var follower = wallets.Followers[0];
        Assert.True(wallets.Await(wallets.Client(follower).TakeSnapshot()).IsDone);
        Restart(world, wallets, follower, 13, Wallet.Strict);
        Assert.Equal(5120, wallets.LocalFunds(follower));

        wallets.TopUp(wallets.Leader, 5000);

        Assert.Contains("was computed on .NET 12", wallets.AwaitDiverged(follower).Fault, StringComparison.Ordinal);
    });

    [Fact]
    public void Restore_names_the_runtime_of_the_backup()
    {
        var file = Path.Combine(_folder.Path, "wallet.backup").Replace('\\', '/');
        SimulatedWorld.Run(5, world => Funded(world, 12).Backup("n1", file));

        SimulatedWorld.Run(6, world =>
        {
            var wallets = new Deployment(world, $"akka.smr.group.restore-from = \"{file}\"", members: 1);
            Install(world["n1"], 13);
            wallets.Group.Start("n1", Wallet.Strict);

            var fault = wallets.AwaitStatus("n1", static status => status.Fault is not null).Fault;
            Assert.Contains("was computed on .NET 12, and this node runs .NET 13", fault, StringComparison.Ordinal);
        });
    }

    private static Deployment Funded(SimulatedWorld world, int runtime, string config = "", int members = 1)
    {
        var wallets = new Deployment(world, config, members);
        foreach (var node in wallets.Group.Members)
            Install(world[node], runtime);
        wallets.Group.Start();
        wallets.AwaitStatus("n1", status => status.FeatureLevel == (config == Hold ? 10 : FeatureLevels.Newest));
        foreach (var amount in Deployment.Amounts)
            wallets.TopUp("n1", amount);
        world.RunFor(TimeSpan.FromSeconds(1));
        return wallets;
    }

    private static void Restart(SimulatedWorld world, Deployment wallets, string node, int runtime, Props code)
    {
        Install(world[node], runtime);
        wallets.Redeploy(code, node);
    }

    private static void Install(SimulatedNode node, int runtime) =>
        node.Install(overrides: null, ActorSystemSetup.Create(new NodePlatform(PlatformData.None) { Runtime = runtime }));
}
