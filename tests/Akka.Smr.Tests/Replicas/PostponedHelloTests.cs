using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime.Timers;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Tests a bootstrap on a node whose retry budget is exhausted.</summary>
[Trait("Category", "Slow")]
public sealed class PostponedHelloTests : PeeredTest
{
    [Fact]
    public void Only_a_listed_member_that_shows_progress_gets_another_hello()
    {
        ExhaustBudget(Sys);
        StartReplica(Settings with { IntroductionInterval = TimeSpan.FromMinutes(1), Members = [.. Settings.Members.Take(2)] });
        foreach (var peer in Peers)
            peer.ConnectTo(Address.Parse(OwnAddress), GroupId);
        N2.Expect<BootstrapHello>();

        var hello = new BootstrapHello(Name, N2.Member, MayBootstrap: false, Group: default);
        N2.Tell(hello);
        N2.Tell(hello);
        N2.SendHeartbeat(1, round: 1);
        N3.SendHeartbeat(1, round: 1);
        N2.Tell(GetStatus.Instance);

        N2.Expect<BootstrapHello>();
        N2.Expect<BootstrapHello>();
        N2.Expect<StatusReport>();
        N3.ExpectSilence();
    }

    /// <summary>Reserves the budget for longer than any test runs.</summary>
    internal static void ExhaustBudget(ActorSystem system) =>
        RetryBudget.Of(system).TryReserve(system.Scheduler.MonotonicClock + TimeSpan.FromHours(1));
}
