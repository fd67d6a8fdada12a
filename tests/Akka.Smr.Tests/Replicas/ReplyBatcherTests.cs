using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Replicas;
using Akka.Smr.Transport.Batching;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Tests that the replies to one proxy from one mailbox run are batched, and that each batch fits in a frame.</summary>
public sealed class ReplyBatcherTests : ActorSystemTest
{
    [Fact]
    public void Each_proxy_gets_its_own_answers_once()
    {
        var (one, other) = (CreateTestProbe(), CreateTestProbe());
        var batcher = new ReplyBatcher(1000, new MessageBatcher());
        batcher.Add(one.Ref, Answer(1, 10));
        batcher.Add(other.Ref, Answer(2, 10));
        batcher.Add(one.Ref, Answer(3, 10));

        batcher.SendAll(TestActor, "there", "n1", TimeSpan.Zero, null);
        batcher.SendAll(TestActor, "there", "n1", TimeSpan.Zero, null);

        Assert.Equal([1, 3], one.ExpectMsg<ReplyBatch>().Replies.Select(reply => reply.Id));
        Assert.Equal([2], other.ExpectMsg<ReplyBatch>().Replies.Select(reply => reply.Id));
        one.ExpectNoMsg(TimeSpan.Zero);
    }

    [Fact]
    [Hazard(51)]
    public void Batch_is_split_at_its_size_limit_and_a_large_reply_is_sent_alone()
    {
        var proxy = CreateTestProbe();
        var batcher = new ReplyBatcher(1000, new MessageBatcher());
        foreach (var (id, bytes) in new[] { (1, 400), (2, 400), (3, 400), (4, 5000), (5, 1) })
            batcher.Add(proxy.Ref, Answer(id, bytes));

        batcher.SendAll(TestActor, null, null, TimeSpan.Zero, "out of order");

        Assert.Equal([1, 2], proxy.ExpectMsg<ReplyBatch>().Replies.Select(reply => reply.Id));
        Assert.Equal([3], proxy.ExpectMsg<ReplyBatch>().Replies.Select(reply => reply.Id));
        Assert.Equal([4], proxy.ExpectMsg<ReplyBatch>().Replies.Select(reply => reply.Id));
        Assert.Equal([5], proxy.ExpectMsg<ReplyBatch>().Replies.Select(reply => reply.Id));
    }

    private static Reply Answer(long id, int bytes) => new(id, ReplyKind.Done, EntryId.Zero, RefusalReason.None, new byte[bytes]);
}
