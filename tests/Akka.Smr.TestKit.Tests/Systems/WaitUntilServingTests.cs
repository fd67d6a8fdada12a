using Akka.Actor;
using Akka.Smr.TestKit.Tests.Clusters;
using Xunit;

namespace Akka.Smr.TestKit.Tests.Systems;

[Trait("Category", "Quick")]
public sealed class WaitUntilServingTests
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(5);

    [Fact]
    public void Wait_outlasts_the_request_timeout_and_ends_when_the_last_member_has_started() => Run((world, group) =>
    {
        group.Start("n1");
        group.Start("n2");
        var wait = Smr.Get(world["n1"].System).WaitUntilServing(Timeout.InfiniteTimeSpan);
        world.RunFor(TimeSpan.FromSeconds(70));
        Assert.False(wait.IsCompleted);

        group.Start("n3");
        world.RunUntil(wait, Long);
        Assert.Equal(new Balance(1), group.Ask<Balance>("n1", new Deposit(1), TimeSpan.FromMilliseconds(100)));
    });

    [Fact]
    public void Timeout_names_the_group_and_the_missing_member() => Run((world, group) =>
    {
        group.Start("n1");
        group.Start("n2");
        var wait = Smr.Get(world["n1"].System).WaitUntilServing("accounts", TimeSpan.FromSeconds(10));

        var timeout = Assert.Throws<TimeoutException>(() => world.RunUntil(wait, Long));
        Assert.StartsWith("\"accounts\" does not serve after 10 s: ", timeout.Message, StringComparison.Ordinal);
        Assert.Contains("n3", timeout.Message, StringComparison.Ordinal);
    });

    [Fact]
    public void Node_without_a_majority_does_not_serve_although_it_has_served_before() => Run((world, group) =>
    {
        group.Start();
        var smr = Smr.Get(world["n1"].System);
        world.RunUntil(smr.WaitUntilServing(), Long);
        world.Network.Around("n1").Partition();

        Assert.Throws<TimeoutException>(() => world.RunUntil(smr.WaitUntilServing(TimeSpan.FromSeconds(5)), Long));
    });

    [Fact]
    public void Cancellation_and_bad_arguments_end_the_wait() => Run((world, group) =>
    {
        var empty = Smr.Get(world["n2"].Start());
        Assert.Throws<InvalidOperationException>(() => world.RunUntil(empty.WaitUntilServing(), Long));
        group.Start("n1");
        var smr = Smr.Get(world["n1"].System);
        var unknown = Assert.Throws<InvalidOperationException>(() => world.RunUntil(smr.WaitUntilServing("acounts"), Long));
        Assert.Contains("which has [accounts]", unknown.Message, StringComparison.Ordinal);
        Assert.Throws<ArgumentOutOfRangeException>(() => world.RunUntil(smr.WaitUntilServing(TimeSpan.Zero), Long));

        using var cancellation = new CancellationTokenSource();
        var wait = smr.WaitUntilServing(cancellationToken: cancellation.Token);
        world.After(TimeSpan.FromSeconds(1), "test", cancellation.Cancel);
        Assert.ThrowsAny<OperationCanceledException>(() => world.RunUntil(wait, TimeSpan.FromSeconds(2)));
    });

    private static void Run(Action<SimulatedWorld, SimulatedGroup> script) => SimulatedWorld.Run(
        seed: 1, world => script(world, new SimulatedGroup(world, "accounts", Props.Create<Account>(), ["n1", "n2", "n3"])));
}
