using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.StateMachines;
using Akka.Smr.Storage.Snapshots;
using Akka.Smr.Tests.Support;
using Akka.Smr.Values.Payloads;
using Akka.TestKit;
using Xunit;

namespace Akka.Smr.Tests.Snapshots;

/// <summary>
/// Tests the memory overhead of moving a large state from the leader's state machine, through both stores and the network, into the
/// follower's. Only a few pieces are in flight at each stage.
/// </summary>
[Collection(HeapCollection.Name)]
[Trait("Category", "Slow")]
public sealed class SnapshotMemoryTests : SnapshotTest
{
    private const int FrameBytes = 128_000;
    private const int EnvelopeBytes = 4096;
    private const int StateParts = 1000;
    private const int PartsBetweenSamples = 100;
    private const int ChunksBetweenSamples = 75;

    // The limit for windows, pieces and their copies together. The state is six times as large.
    private const long MaxOverhead = 8 << 20;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);

    private static readonly GroupSettings Large = Settings with
    {
        SnapshotChunkBytes = 64 * 1024,
        SnapshotWindowChunks = 8,
        SnapshotRetryInterval = TimeSpan.FromSeconds(10),
        DigestIntervalEntries = 0,
    };

    private readonly HeapWatch _watch;
    private readonly TestProbe _leader;
    private readonly TestProbe _follower;
    private readonly IActorRef _leaderStore;
    private readonly IActorRef _followerStore;

    public SnapshotMemoryTests()
        : base(FileSnapshotStore.Config)
    {
        _leader = CreateTestProbe("leader");
        _follower = CreateTestProbe("follower");
        _leaderStore = Store(1, Large);
        _followerStore = Store(2, Large);
        _watch = new HeapWatch();
    }

    [Fact]
    [Hazard(52)]
    [Trait("Category", "Long")]
    public void Memory_overhead_does_not_grow_with_the_state_size()
    {
        var taken = SaveOnLeader();
        Assert.True(taken.Length > (long)StateParts * GeneratedStateMachine.PartBytes);
        Send(taken);
        Restore(taken);

        Assert.True(_watch.SampleCount >= 3 * (StateParts / PartsBetweenSamples), $"It was looked only {_watch.SampleCount} times.");
        Assert.InRange(_watch.Peak, 0, MaxOverhead);
    }

    private SnapshotMeta SaveOnLeader()
    {
        var machine = StartMachine(_leader);
        var filled = new Entry(Meta(1).Id, EntryKind.Command, 0, 0, UserPayload.Encode(Sys.Serialization, "fill"));
        machine.Tell(new ApplyEntries(new[] { filled }, WantReplies: false));
        _leader.ExpectMsg<EntriesApplied>();

        _leaderStore.Tell(new BeginSnapshot(Meta(1)));
        machine.Tell(new TakeSnapshot(Meta(1), _leaderStore));
        return Replica.ExpectMsg<SnapshotStored>(WaitTimeout).Snapshot;
    }

    private void Send(SnapshotMeta taken)
    {
        var counts = new RelayCounts { OnChunk = OnChunk };
        var relay = Sys.ActorOf(Relay.Props(_leaderStore, _followerStore, 1, 0, counts));
        _followerStore.Tell(new StageSnapshotFrom(Member(1), taken));
        _leaderStore.Tell(new SendSnapshotTo(Member(2), relay, taken));
        Replica.ExpectMsgAllOf<object>(
            WaitTimeout, new SnapshotStagedHere(taken.Transfer), new SnapshotSent(Member(2).Member, taken.Transfer, true));
    }

    private void Restore(SnapshotMeta taken)
    {
        var machine = StartMachine(_follower);
        machine.Tell(new RestoreSnapshot(taken, _followerStore));
        _follower.ExpectMsg<EntriesApplied>(WaitTimeout);
        machine.Tell(new RunQueries(new[] { new PendingQuery(1, UserPayload.Encode(Sys.Serialization, Array.Empty<byte>())) }));
        var answer = _follower.ExpectMsg<QueriesRun>().Outcomes.Span[0];
        Assert.Equal($"{StateParts} parts", UserPayload.Decode(Sys.Serialization, answer.Payload));
    }

    private IActorRef StartMachine(TestProbe replica)
    {
        var machine = Sys.ActorOf(ForwardingParent.Props(Props.Create(() => new GeneratedStateMachine(StateParts, OnPart)), replica.Ref));
        machine.Tell(new StartMachine(Large));
        replica.ExpectMsg<MachineStarted>();
        return machine;
    }

    private void OnPart(int number)
    {
        if (number % PartsBetweenSamples == 0)
            _watch.Sample();
    }

    private void OnChunk(SnapshotChunk chunk, int number)
    {
        Assert.InRange(Sys.Serialization.FindSerializerFor(chunk).ToBinary(chunk).Length, 1, FrameBytes - EnvelopeBytes);
        if (number % ChunksBetweenSamples == 0)
            _watch.Sample();
    }
}
