using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Messages;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>A replica takes over the log of n2, which runs the previous release and holds the level before it. n3 is silent.</summary>
[Hazard(60)]
[Trait("Category", "Slow")]
public sealed class LeaderLevelTests : PeeredTest
{
    private const int Held = FeatureLevels.Previous - 1;

    [Fact]
    public void Leader_logs_the_previous_level_unasked_and_admits_nothing_until_that_is_applied()
    {
        var replica = TakeOver();
        var command = Send(replica, new Pay(1));
        replica.Tell(new CommandBatch([new Request(1, EntryKind.OpenSession, default)]), CreateTestProbe().Ref);
        AwaitHeartbeats();
        Assert.Equal(2, Status(replica).LastLogIndex);

        var level = CommitFirstEntry();
        N2.AwaitProcessed();
        Assert.Equal((3, Held), (Status(replica).LastLogIndex, Status(replica).FeatureLevel));
        Assert.Equal(FeatureLevels.Previous, EntryCodec.LevelNeededFor(level.Entries.Span[^1]));

        N2.Acknowledge(2, level);
        N2.Acknowledge(2, N2.FishBody<AppendEntries>(static append => append.Entries.ToArray().Any(static one => one.Kind.IsVetted)));
        Assert.Equal(new Total(1), Value<Total>(ReplyTo(command)));
        Assert.Equal(FeatureLevels.Previous, Status(replica).FeatureLevel);
        Assert.Contains("hold-feature-level: n2. Start or remove these nodes", Status(replica).FormatWarning, StringComparison.Ordinal);
    }

    [Fact]
    public void Level_that_was_overwritten_is_logged_again()
    {
        var replica = StartFollower();
        N2.Append(1, EntryId.Zero, 1, LevelEntry(1, Held), LevelEntry(2, FeatureLevels.Previous));
        AwaitStatus(replica, static status => status.LastLogIndex == 2);
        N3.Append(2, IdOf(1, 1), 1, new Entry(IdOf(2, 2), EntryKind.Noop, 2, 0, default));
        N3.FishBody<AppendResponse>(static _ => true);

        N3.Send(2, new TimeoutNow());
        N3.FishBody<RequestVote>(static _ => true);
        N3.Send(3, new RequestVoteResponse(true));
        Send(replica, new Pay(1));
        N3.Acknowledge(3, N3.FishBody<AppendEntries>(static _ => true));

        var next = N3.FishBody<AppendEntries>(static append => !append.Entries.IsEmpty && append.Entries.Span[0].Index.Value == 4);
        Assert.Equal(EntryKind.FeatureLevel, Assert.Single(next.Entries.ToArray()).Kind);
    }

    [Fact]
    public void Leader_stops_with_the_remedy_if_its_log_lacks_the_end_of_a_restore()
    {
        ExpectError("start them with the same restore-from");
        FoundedAt = IdOf(RestoreIndexGap.StartIndexAfter(5), 1);
        N2.Skip<AppendResponse>();
        var (replica, first) = StartLeader();

        N2.Acknowledge(2, first);

        Assert.Equal(ReplicaFault.MachineFailed, AwaitStatus(replica, static status => status.Role == "Stopped").FaultKind);
    }

    private static EntryId IdOf(long index, long term) => new(new LogIndex(index), new Term(term));

    private static Entry LevelEntry(long index, int level) =>
        new(IdOf(index, 1), EntryKind.FeatureLevel, index, 0, VersionChange.Encode(level));

    private IActorRef TakeOver()
    {
        N2.SenderLevel = FeatureLevels.Previous;
        var replica = StartFollower();
        N2.Append(1, EntryId.Zero, 1, LevelEntry(1, Held));
        AwaitStatus(replica, static status => status.FeatureLevel == Held);
        N2.Send(1, new TimeoutNow());
        N2.FishBody<RequestVote>(static _ => true);
        N2.Send(2, new RequestVoteResponse(true));
        AwaitStatus(replica, static status => status.Role == "Leader");
        return replica;
    }

    /// <summary>Returns the append with the level, which follows.</summary>
    private AppendEntries CommitFirstEntry()
    {
        var beat = N2.FishBody<Heartbeat>(static _ => true);
        N2.Acknowledge(2, beat.Session, new LogIndex(2));
        return N2.FishBody<AppendEntries>(HasLevel);
    }

    /// <summary>Answers more heartbeats than a leader waits for a silent member.</summary>
    private void AwaitHeartbeats()
    {
        for (var i = 0; i < 4; i++)
            N2.AnswerHeartbeat(Held);
    }
}
