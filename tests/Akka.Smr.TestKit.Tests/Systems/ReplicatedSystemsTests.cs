using Akka.Actor;
using Akka.Smr.TestKit.Tests.Clusters;
using Xunit;

namespace Akka.Smr.TestKit.Tests.Systems;

/// <summary>Tests actor systems that run in real time. The tests wait for conditions, never for a fixed time.</summary>
[Trait("Clock", "Real")]
public sealed class ReplicatedSystemsTests
{
    [Fact]
    public async Task Group_survives_losing_its_leader_and_the_old_leader_rejoins()
    {
        await using var bank = await ReplicatedSystems.Start<Account>();
        Assert.Equal(new Balance(10), await bank.Ask<Balance>(new Deposit(10)));

        var leader = await bank.Leader();
        await bank.Kill(leader);
        Assert.Equal(new Balance(15), await bank.Ask<Balance>(new Deposit(5)));
        Assert.NotEqual(leader, await bank.Leader());

        await bank.Restart(leader);
        await bank.Leader();
        Assert.Equal(new Balance(15), await bank[leader].Ask<Balance>(new GetBalance()));
    }

    [Fact]
    public async Task Isolated_leader_is_replaced_and_serves_again_after_the_heal()
    {
        await using var bank = await ReplicatedSystems.Start<Account>();
        var leader = await bank.Leader();

        bank.Isolate(leader);
        Assert.NotEqual(leader, await bank.Leader());
        Assert.Equal(new Balance(10), await bank.Ask<Balance>(new Deposit(10)));
        var cutOff = Smr.Get(bank.System(leader));
        var timeout = await Assert.ThrowsAsync<TimeoutException>(() => cutOff.WaitUntilServing(TimeSpan.FromMilliseconds(300)));
        Assert.StartsWith("\"replicated\" does not serve after 0.3 s: ", timeout.Message, StringComparison.Ordinal);

        bank.Heal();
        await bank.WaitUntilServing();
        Assert.Equal(new Balance(10), await bank[leader].Ask<Balance>(new GetBalance()));
    }

    [Fact]
    public async Task Stored_state_survives_killing_all_nodes()
    {
        await using var bank = await ReplicatedSystems.Start<Account>();
        await bank.Ask<Balance>(new Deposit(10));

        await Task.WhenAll(bank.Nodes.Select(bank.Kill));
        foreach (var node in bank.Nodes)
            await bank.Restart(node);

        Assert.Equal(new Balance(10), await bank.Ask<Balance>(new GetBalance()));
    }

    [Fact]
    public async Task Accessing_a_stopped_or_unknown_node_throws_with_an_explanation()
    {
        await using var bank = await ReplicatedSystems.Start<Account>(new ReplicatedSystemsSettings { Nodes = 1 });
        await bank.Leave("n1");

        Assert.Equal("n1 is not running: call Restart first.", Assert.Throws<InvalidOperationException>(() => bank["n1"]).Message);
        Assert.Contains("only n1", Assert.Throws<ArgumentException>(() => bank["n2"]).Message, StringComparison.Ordinal);
    }
}
