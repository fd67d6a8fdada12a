using Akka.Actor;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Deployments;

public sealed class MissingUpgradeTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Version_without_an_upgrade_stops_and_can_be_rolled_back(int members) => SimulatedWorld.Run(1, world =>
    {
        var wallets = Deployment.Funded(world, members: members);

        wallets.Redeploy(Props.Create<WalletWithoutUpgrade>(), wallets.Group.Members);
        world.RunFor(TimeSpan.FromSeconds(10));
        Assert.Contains(wallets.Group.Members, node => wallets.StatusOf(node).Fault?.Contains("only versions from 2") == true);

        wallets.Redeploy(Wallet.Generous, wallets.Group.Members);
        Assert.Equal(5121, wallets.TopUp("n1", 1));
        Assert.All(wallets.Group.Members, node => Assert.Equal(5121, wallets.LocalFunds(node)));
    });

    [StateMachineVersion(2)]
    private sealed class WalletWithoutUpgrade : StateMachineActor<long>
    {
        public WalletWithoutUpgrade()
            : base(0)
        {
            Command<TopUp>(static (funds, topUp) => (funds + topUp.Amount, funds + topUp.Amount));
            Query<GetFunds>(static (funds, _) => funds);
            Snapshot(static funds => funds, static saved => saved);
        }
    }
}
