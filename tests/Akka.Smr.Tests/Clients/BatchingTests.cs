using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Sessions;
using Xunit;

namespace Akka.Smr.Tests.Clients;

/// <summary>Tests that queued requests are batched, and that batch size and the number of in-flight batches are bounded.</summary>
[Trait("Category", "Slow")]
public sealed class BatchingTests : ProxyTest
{
    private static readonly GroupSettings WideWindow = Group with { Sessions = new SessionOptions { WindowCommands = 4096 } };

    private readonly FakeReplica _n1;

    public BatchingTests() => _n1 = Replica("n1");

    [Fact]
    public void Burst_of_commands_is_sent_in_few_batches_and_in_order()
    {
        var proxy = Proxy(WideWindow, _n1);
        Warm(proxy);
        for (var i = 1; i <= 1000; i++)
            proxy.Tell(new Add(i), TestActor);

        var batches = 0;
        var amounts = new List<int>();
        while (amounts.Count < 1000)
        {
            var batch = _n1.Commands();
            batches++;
            amounts.AddRange(batch.Select(_n1.AmountOf));
            _n1.Complete(batch);
        }

        Assert.Equal(Enumerable.Range(1, 1000), amounts);
        Assert.Equal(Enumerable.Range(1, 1000).Select(i => new Total(2 * i)), ReceiveN(1000).Cast<Total>());
        Assert.InRange(batches, 1, 250);
    }

    [Fact]
    public void Inflight_batches_are_limited_and_a_batch_counts_until_it_is_fully_answered()
    {
        var proxy = Proxy(WideWindow with { MaxBatchRequests = 2, MaxInflightBatches = 2 }, _n1);
        Warm(proxy);
        for (var i = 1; i <= 8; i++)
            proxy.Tell(new Add(i), TestActor);

        var (first, second) = (NextFull(proxy), NextFull(proxy));
        Assert.Null(_n1.Next(Soon));
        _n1.Complete([first[0]]);
        _n1.Complete([second[0]]);
        Assert.Null(_n1.Next(Soon));

        _n1.Complete([second[1]]);
        var third = _n1.Commands();
        Assert.Null(_n1.Next(Soon));
        _n1.Complete([first[1]]);
        _n1.Complete(_n1.Commands());
        _n1.Complete(third);
        Assert.Equal(8, ReceiveN(8).Count);
    }

    [Fact]
    [Hazard(51)]
    public void Batch_stays_within_the_byte_limit_unless_a_single_command_exceeds_it()
    {
        var proxy = Proxy(WideWindow with { MaxBatchBytes = 4000, MaxInflightBatches = 1 }, _n1);
        Warm(proxy);
        foreach (var size in Enumerable.Repeat(600, 12).Append(5000).Append(600))
            proxy.Tell(new Blob(new byte[size]), TestActor);

        for (var came = 0; came < 14;)
        {
            var batch = _n1.Commands();
            came += batch.Count;
            Assert.True(batch.Count == 1 || batch.Sum(r => r.Payload.Length) <= 4000);
            _n1.Complete(batch);
        }

        Assert.Equal(14, ReceiveN(14).Count);
    }

    [Fact]
    public void Unconfirmed_leader_receives_one_batch_at_a_time()
    {
        var proxy = Proxy(WideWindow with { MaxBatchRequests = 1 }, _n1);
        proxy.Tell(new SmrCommand(new Add(1), "s", 1), TestActor);
        proxy.Tell(new SmrCommand(new Add(2), "s", 2), TestActor);
        var first = _n1.Commands();
        Assert.Null(_n1.Next(Soon));

        _n1.Complete(first);
        _n1.Complete(_n1.Commands());
        ReceiveN(2);
    }

    [Fact]
    [Hazard(51)]
    public void Oversized_command_is_rejected_with_its_size_and_the_limit()
    {
        var result = Client(Proxy(Group with { MaxCommandBytes = 1000 }, _n1)).Execute<Total>(new Blob(new byte[2000]));
        Assert.Null(_n1.Next(Soon));

        var rejected = Within(result);
        Assert.Equal((SmrOutcome.Rejected, SmrRejection.TooLarge), (rejected.Outcome, rejected.Rejection));
        Assert.Matches(@"\b2\d{3} bytes, but the limit is 1000", rejected.Detail);
    }

    [Fact]
    [Hazard(51)]
    public void Payload_limit_of_the_group_applies_if_it_is_smaller()
    {
        _n1.MaxPayloadBytes = 500;
        var result = Client(Proxy(Group, _n1)).Execute<Total>(new Blob(new byte[2000]));
        Assert.Null(_n1.Next(Soon));

        Assert.Contains("the limit is 500", Within(result).Detail, StringComparison.Ordinal);
    }

    [Fact]
    [Hazard(22)]
    public void Requests_above_max_pending_requests_are_rejected_with_a_retry_delay()
    {
        var client = Client(Proxy(Group with { MaxPendingRequests = 5, MaxInflightBatches = 1 }, _n1));
        var taken = Enumerable.Range(1, 5).Select(i => client.Execute<Total>(new Add(i), "s", i)).ToArray();
        var refused = Within(client.Execute<Total>(new Add(6), "s", 6));

        Assert.Equal((SmrOutcome.Rejected, SmrRejection.Overloaded), (refused.Outcome, refused.Rejection));
        Assert.True(refused.RetryAfter > TimeSpan.Zero);
        for (var came = 0; came < 5;)
        {
            var batch = _n1.Commands();
            came += batch.Count;
            _n1.Complete(batch);
        }

        Assert.All(taken, result => Assert.True(Within(result).IsDone));
        var next = client.Execute<Total>(new Add(6), "s", 6);
        _n1.Complete(_n1.Commands());
        Assert.True(Within(next).IsDone);
    }

    [Fact]
    [Hazard(22)]
    public void Requests_above_max_pending_bytes_are_rejected_until_replies_free_capacity()
    {
        var client = Client(Proxy(Group with { MaxPendingBytes = 5000 }, _n1));
        var taken = client.Execute<Total>(new Blob(new byte[2000]));
        var refused = Within(client.Execute<Total>(new Blob(new byte[2000])));

        Assert.Equal((SmrOutcome.Rejected, SmrRejection.Overloaded), (refused.Outcome, refused.Rejection));
        Assert.Contains("max-pending-bytes", refused.Detail, StringComparison.Ordinal);
        _n1.Reply(_n1.Commands(), ReplyKind.Failed, "no");
        Assert.Equal(SmrOutcome.Failed, Within(taken).Outcome);
        var next = client.Execute<Total>(new Blob(new byte[2000]));
        _n1.Reply(_n1.Commands(), ReplyKind.Failed, "no");
        Assert.Equal(SmrOutcome.Failed, Within(next).Outcome);
    }

    [Fact]
    [Hazard(22)]
    public void Request_that_times_out_unsent_with_a_known_leader_is_rejected_as_overloaded()
    {
        var settings = Group with { RequestTimeout = TimeSpan.FromSeconds(4), MaxBatchRequests = 1, MaxInflightBatches = 1 };
        var client = Client(Proxy(settings, _n1));
        var served = client.Execute<Total>(new Add(1), "s", 1);
        _n1.Complete(_n1.Commands());
        Assert.True(Within(served).IsDone);
        var sent = client.Execute<Total>(new Add(2), "s", 2);
        var waits = client.Execute<Total>(new Add(3), "s", 3);

        // Nothing is sent until both requests have timed out.
        _n1.Refuse(_n1.Commands(), RefusalReason.Overloaded, retryAfter: settings.RequestTimeout);

        Assert.Contains("overloaded", Within(sent).Detail);
        Assert.Equal((SmrOutcome.Rejected, SmrRejection.Overloaded), (Within(waits).Outcome, Within(waits).Rejection));
        Assert.Contains("never sent", Within(waits).Detail);
    }

    [Fact]
    public void Command_without_a_sender_gets_no_reply_and_causes_no_dead_letter()
    {
        var proxy = Proxy(Group, _n1);
        var deadLetters = CreateTestProbe();
        Sys.EventStream.Subscribe(deadLetters.Ref, typeof(Akka.Event.DeadLetter));
        proxy.Tell(new Add(1), ActorRefs.NoSender);
        _n1.Complete(_n1.Commands());
        proxy.Tell(new Add(2), TestActor);
        _n1.Complete(_n1.Commands());

        ExpectMsg(new Total(4));
        Assert.False(deadLetters.HasMessages);
    }

    private void Warm(IActorRef proxy)
    {
        proxy.Tell(new Add(0), TestActor);
        _n1.Complete(_n1.Commands());
        ExpectMsg(new Total(0));
    }

    // The size of the first batch depends on timing, so this repeats until a batch has two requests.
    private IReadOnlyList<Request> NextFull(IActorRef proxy)
    {
        var batch = _n1.Commands();
        while (batch.Count < 2)
        {
            _n1.Complete(batch);
            ExpectMsg<Total>();
            proxy.Tell(new Add(9), TestActor);
            batch = _n1.Commands();
        }

        return batch;
    }
}
