using Akka.Actor;
using Akka.Smr.Clients;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Sessions;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Tests, on a real replica, the result of retrying a command whose reply was evicted from its session.</summary>
public sealed class EvictedReplyTests : ReplicaTest
{
    // Room for one reply of a thousand characters.
    private GroupSettings SmallReplyCache => SingleMember with { Sessions = new SessionOptions { MaxReplyBytes = 2000 } };

    [Fact]
    [Hazard(40)]
    public void Retry_with_an_evicted_reply_is_reported_as_applied_and_not_rerun_even_after_restarts()
    {
        var replica = StartSingleMember(SmallReplyCache);
        Assert.Equal(new Total(5), Execute<Total>(replica, new Pay(5), 1).Value);
        Assert.Equal(new Total(5), Execute<Total>(replica, new Pay(5), 1).Value);
        Assert.Equal(1000, Execute<Paper>(replica, new Print(1000), 2).Value!.Text.Length);
        Assert.Equal(1000, Execute<Paper>(replica, new Print(1000), 3).Value!.Text.Length);
        CheckRetries(replica);

        // Recover first from the journal alone, then from a snapshot.
        StopReplica(replica);
        replica = StartSingleMember(SmallReplyCache);
        CheckRetries(replica);
        replica.Tell(DemandSnapshot.Instance, CreateTestProbe().Ref);
        Event<SmrSnapshotTaken>();
        StopReplica(replica);
        CheckRetries(StartSingleMember(SmallReplyCache));
    }

    private void CheckRetries(IActorRef replica)
    {
        foreach (var result in new[] { Execute<object>(replica, new Pay(5), 1), Execute<object>(replica, new Print(1000), 2) })
        {
            Assert.Equal((SmrOutcome.Unknown, UnknownReason.UnreadableReply), (result.Outcome, result.Unknown));
            Assert.StartsWith("It was done", result.Detail, StringComparison.Ordinal);
        }

        Assert.Equal(1000, Execute<Paper>(replica, new Print(1000), 3).Value!.Text.Length);
        Assert.Equal(new Total(5), Value<Total>(Read(replica, new GetTotal())));
    }

    private SmrResult<T> Execute<T>(IActorRef replica, object command, long sequence)
    {
        var proxy = Sys.ActorOf(GroupProxy.Props(SmallReplyCache with { RequestTimeout = TimeSpan.FromSeconds(20) }, replica));
        var result = new SmrClient(Name, proxy, Sys).Execute<T>(command, "s", sequence);
        Assert.True(result.Wait(TimeSpan.FromSeconds(30)), "No answer came.");
        Sys.Stop(proxy);
        return result.Result;
    }
}
