using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Event;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Akka.TestKit;
using Akka.TestKit.Configs;
using Savings.Tests;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.SeveralNodes;

/// <summary>One node in Akka's TestKit, under a scheduler that nothing advances.</summary>
public sealed class SingleNodeTests() : Akka.TestKit.Xunit2.TestKit(
    TestConfigs.TestSchedulerConfig.WithFallback(SmrTestConfigs.SingleNode))
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task Region_and_group_serve_without_a_warning_under_the_test_scheduler()
    {
        Assert.IsType<TestScheduler>(Sys.Scheduler);
        var warnings = CreateTestProbe();
        Sys.EventStream.Subscribe(warnings, typeof(Warning));
        var smr = Smr.Get(Sys);
        var accounts = smr.StartAggregates("accounts", Props.Create<Account>());
        var echo = smr.Start("echo", Props.Create<Echo>());
        await smr.WaitUntilServing();

        Assert.Equal(10, await accounts.Ask<int>(new ShardingEnvelope("ann", new Deposit(10)), Patience));
        Assert.Equal("hello", await echo.Ask<string>("hello", Patience));
        await warnings.ExpectNoMsgAsync(TimeSpan.Zero);
    }

    public sealed class Echo : StateMachineActor
    {
        public Echo()
        {
            Command<string>(text => text);
            Snapshot(() => 0, _ => { });
        }
    }
}
