using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Tests.Replicas;
using Xunit;

namespace Akka.Smr.Tests.Backups;

/// <summary>
/// A follower whose log awaits the rest of a backup, as version 1.4.0 may have left it, does not know its feed. So it cannot reject a
/// reader's position or subscription.
/// </summary>
[Trait("Category", "Slow")]
public sealed class FeedDuringRestoreTests : PeeredTest
{
    [Theory]
    [InlineData(5, "")]
    [InlineData(0, "mailer")]
    public void Reader_is_told_to_retry_while_the_group_awaits_its_backup(long after, string subscription)
    {
        FoundedAt = new EntryId(new LogIndex(RestoreIndexGap.StartIndexAfter(0)), new Term(1));

        Assert.Equal(EventsAnswer.NotHere, ReadFromFollower(after, subscription));
    }

    [Fact]
    public void Reader_is_rejected_if_the_group_awaits_no_backup() =>
        Assert.Equal(EventsAnswer.BeyondEnd, ReadFromFollower(after: 5, subscription: ""));

    private EventsAnswer ReadFromFollower(long after, string subscription)
    {
        var replica = StartFollower();
        var first = new EntryId(new LogIndex(FoundedAt.Index.Value + 1), new Term(1));
        N2.Append(1, FoundedAt, first.Index.Value, new Entry(first, EntryKind.Noop, 1, 0, default));
        AwaitStatus(replica, status => status.AppliedIndex == first.Index.Value);

        var reader = CreateTestProbe();
        replica.Tell(new ReadEvents(1, after, TimeSpan.Zero) { ChecksPosition = true, Subscription = subscription }, reader.Ref);
        var question = N2.FishBody<ReadIndexRequest>(static _ => true);
        N2.Send(1, new ReadIndexResponse(question.Incarnation, question.Context, true, first.Index));
        return reader.ExpectMsg<EventsPage>().Kind;
    }
}
