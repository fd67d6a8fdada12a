using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Tests.Replicas;

/// <summary>
/// Base class for tests of a replica n1 with two peers, n2 and n3, that the test plays. No election or read times out during a test.
/// </summary>
public abstract class PeeredTest : ReplicaTest
{
    private protected static readonly GroupId GroupId = new(new Guid("11111111-2222-3333-4444-555555555555"), 0);

    protected PeeredTest(string config = "")
        : base(config + "\nakka.actor.provider = remote")
    {
        N2 = new Peer("n2", CreateTestProbe(), Configure(config + "\nakka.actor.provider = remote"));
        N3 = new Peer("n3", CreateTestProbe(), Configure(config + "\nakka.actor.provider = remote"));
    }

    private protected Peer N2 { get; }

    private protected Peer N3 { get; }

    private protected IEnumerable<Peer> Peers => [N2, N3];

    /// <summary>The session limits of the bootstrap. Without them, a leader soon logs its own.</summary>
    private protected Raft.Sessions.SessionOptions? InitialSessions { get; set; } = new();

    /// <summary>The position of the bootstrap. Version 1.0.0 began a restored log after the indexes of its backup.</summary>
    private protected EntryId FoundedAt { get; set; }

    private protected virtual GroupSettings Settings => WithoutReceipts with
    {
        Members = [new("n1", OwnAddress), new("n2", N2.NodeAddress), new("n3", N3.NodeAddress)],
        IntroductionInterval = TimeSpan.FromMilliseconds(50),
        Raft = SingleMember.Raft with
        {
            HeartbeatInterval = TimeSpan.FromMilliseconds(100),
            ElectionTimeoutMin = TimeSpan.FromHours(1),
            ElectionTimeoutMax = TimeSpan.FromHours(1) + TimeSpan.FromSeconds(1),
            ReadTimeout = TimeSpan.FromMinutes(1),
        },
    };

    /// <summary>Settings with a node name that makes the replica the bootstrap initiator.</summary>
    private protected GroupSettings InitiatorSettings
    {
        get
        {
            var name = Enumerable.Range(0, 1000).Select(i => $"f{i}").First(
                candidate => Peers.All(peer => MemberNames.IdOf(candidate).CompareTo(peer.Member.Id) < 0));
            return Settings with { NodeName = name, Members = [new(name, OwnAddress), .. Settings.Members.Skip(1)] };
        }
    }

    private protected SnapshotMeta BootstrapSnapshotWith(Member replica, GroupId? group = null)
    {
        var configuration = Raft.Membership.Configuration.Create(
            [replica with { Role = MemberRole.Voter }, N2.Member, N3.Member], sessions: InitialSessions);
        return new SnapshotMeta(group ?? GroupId, FoundedAt, configuration, LogIndex.Zero, 0, default, 0, 0);
    }

    /// <summary>Starts the replica and completes its bootstrap from n2. The replica has no leader yet.</summary>
    private protected IActorRef StartBootstrapped(GroupSettings? settings = null)
    {
        var replica = StartReplica(settings ?? Settings);
        foreach (var peer in Peers)
            peer.ConnectTo(Address.Parse(OwnAddress), GroupId);
        var hello = N2.Expect<BootstrapHello>();
        foreach (var peer in Peers)
            peer.Replica = hello.Self.Identity;
        N2.Tell(new BootstrapCompleted(Name, BootstrapSnapshotWith(hello.Self)));
        AwaitStatus(replica, status => status.Role is "Follower" or "PreCandidate");
        foreach (var peer in Peers)
            peer.Skip<BootstrapHello>();
        return replica;
    }

    /// <summary>Starts the replica as a follower of n2 in term 1.</summary>
    private protected IActorRef StartFollower(GroupSettings? settings = null)
    {
        var replica = StartBootstrapped(settings);
        N2.SendHeartbeat(1, round: 1);
        N2.ExpectBody<HeartbeatResponse>();
        return replica;
    }

    /// <summary>
    /// Starts the replica as the leader of term 2, through a leadership transfer from n2 and its vote. Nothing is acknowledged yet. Also
    /// returns the first append to n2.
    /// </summary>
    private protected (IActorRef Replica, AppendEntries First) StartLeader(GroupSettings? settings = null)
    {
        var replica = StartFollower(settings);
        N2.Send(1, new TimeoutNow());
        N2.ExpectBody<RequestVote>();
        N2.Send(2, new RequestVoteResponse(true));
        foreach (var peer in Peers)
            peer.Skip<Heartbeat>();
        var first = N2.ExpectBody<AppendEntries>();
        return (replica, first);
    }

    /// <summary>Like <see cref="StartLeader"/>, but n2 also acknowledges the first entry of the term and then the level.</summary>
    private protected (IActorRef Replica, long Session) StartReadyLeader(GroupSettings? settings = null)
    {
        var (replica, first) = StartLeader(settings);
        N2.Acknowledge(2, first);
        N2.Acknowledge(2, N2.FishBody<AppendEntries>(HasLevel));
        AwaitStatus(replica, status => status is { Role: "Leader", FeatureLevel: FeatureLevels.Previous });
        return (replica, first.Session);
    }

    private protected static bool HasLevel(AppendEntries append) =>
        append.Entries.ToArray().Any(static entry => entry.Kind == EntryKind.FeatureLevel);

    private protected static Entry CommandEntry(long index, long term, byte[] payload) =>
        new(new EntryId(new LogIndex(index), new Term(term)), EntryKind.Command, index, 0, payload);

    protected override void AfterAll()
    {
        base.AfterAll();
        foreach (var peer in Peers)
            peer.Dispose();
    }
}
