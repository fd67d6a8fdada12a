using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Replicas.Lifecycle;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Tests.Support;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Tests that need several real replicas, each in its own actor system.</summary>
[Trait("Category", "Slow")]
public sealed class MultiReplicaTests : ReplicaTest
{
    private readonly List<ActorSystem> _systems = [];

    public MultiReplicaTests()
        : base("akka.actor.provider = remote")
    {
    }

    [Fact]
    [Hazard(41)]
    public void Reply_index_increases_across_commands_and_leaders_like_a_fencing_token()
    {
        var replicas = StartThree();
        var index = 0L;
        for (var i = 1; i <= 3; i++)
        {
            for (var j = 1; j <= 2; j++)
            {
                var reply = ExecuteOnLeader(replicas, new Pay(1));
                Assert.InRange(reply.At.Index.Value, index + 1, long.MaxValue);
                index = reply.At.Index.Value;
            }

            foreach (var replica in replicas)
                Assert.Equal(new Total(2 * i), Value<Total>(ReadLinearizable(replica)));
            Ask<AdministrationDone>(Leader(replicas), new TransferLeadership(""));
        }
    }

    [Fact]
    [Hazard(37)]
    public void Member_added_after_log_compaction_catches_up_from_a_snapshot()
    {
        var first = StartSingleMember(Compacting);
        for (var i = 1; i <= 5; i++)
            Execute(first, new Pay(1));
        Assert.True(Ask<AdministrationDone>(first, DemandSnapshot.Instance).Succeeded);
        AwaitStatus(first, status => status.SnapshotIndex >= 8 && status.FirstLogIndex > status.SnapshotIndex);

        var system = NewSystem("second");
        var second = StartOn(system, Compacting with { NodeName = "n2", Bootstrap = BootstrapMode.Join });
        var added = Ask<AdministrationDone>(first, new ChangeMembership(MembershipStep.Add, "n2", AddressOf(system)));

        Assert.True(added.Succeeded, added.Error);
        var status = AwaitStatus(second, seen => seen is { IsHealthy: true, SnapshotIndex: >= 7 });
        Assert.Equal(["n1", "n2"], status.Members.Select(member => member.Name).Order());
        Assert.Equal(new Total(5), Value<Total>(ReadLinearizable(second)));
        var removed = Ask<AdministrationDone>(first, new ChangeMembership(MembershipStep.Remove, "n2", ""));
        Assert.True(removed.Succeeded, removed.Error);
        Assert.Equal("n1", Assert.Single(Status(first).Members).Name);
    }

    [Fact]
    [Hazard(44)]
    public void Leader_with_a_corrupt_snapshot_still_brings_a_new_member_up_to_date()
    {
        var first = StartSingleMember(Compacting);
        for (var i = 1; i <= 5; i++)
            Execute(first, new Pay(1));
        Assert.True(Ask<AdministrationDone>(first, DemandSnapshot.Instance).Succeeded);
        AwaitStatus(first, status => status.SnapshotIndex >= 8 && status.FirstLogIndex > status.SnapshotIndex);
        InjectFaults(new StoreFaults { LosePieces = true });

        var system = NewSystem("second");
        var second = StartOn(system, Compacting with { NodeName = "n2", Bootstrap = BootstrapMode.Join });
        var added = Ask<AdministrationDone>(first, new ChangeMembership(MembershipStep.Add, "n2", AddressOf(system)));

        Assert.True(added.Succeeded, added.Error);
        AwaitStatus(second, seen => seen is { IsHealthy: true, SnapshotIndex: >= 7 });
        Assert.Equal(new Total(5), Value<Total>(ReadLinearizable(second)));

        // The new member can only have received a new snapshot, which the leader took to replace the corrupt one.
        StopReplica(first);
        first = StartReplica(Compacting);
        AwaitStatus(first, seen => seen is { IsHealthy: true, AppliedIndex: >= 7 });
    }

    [Fact]
    [Hazard(75)]
    public void Witness_counts_for_the_quorum_has_no_state_and_stays_a_witness_after_a_restart()
    {
        var settings = Compacting;
        var first = StartSingleMember(settings);
        var system = NewSystem("second");
        var asWitness = settings with
        {
            NodeName = "n2",
            Bootstrap = BootstrapMode.Join,
            Members = [.. settings.Members, new("n2", AddressOf(system)) { IsWitness = true }]
        };

        // Remoting caches resolved refs, and may never deliver to an actor that is recreated under the same path.
        var forwarder = ((ExtendedActorSystem)system).SystemActorOf(Props.Create<Forwarder>(), GroupPaths.Replica(settings.Name));
        var witness = StartOn(system, asWitness, "before-restart");
        forwarder.Tell(witness);
        var added = Ask<AdministrationDone>(first, new ChangeMembership(MembershipStep.AddWitness, "n2", AddressOf(system)));
        Assert.True(added.Succeeded, added.Error);
        Assert.Equal(["voter", "witness"], Status(first).Members.Select(member => member.Kind).Order());

        // The quorum is two, so nothing is committed without the witness.
        Assert.Equal(new Total(5), Value<Total>(Execute(first, new Pay(5))));
        Assert.Equal(ReplyKind.Refused, Read(witness, new GetTotal(), ReadConsistency.Local).Kind);
        Assert.Equal(ReplyKind.Refused, Read(witness, new GetTotal()).Kind);
        Assert.Contains("is a witness", Ask<AdministrationDone>(witness, GetDigest.Instance).Error, StringComparison.Ordinal);

        var watcher = CreateTestProbe(system);
        watcher.Watch(witness);
        system.Stop(witness);
        watcher.ExpectTerminated(witness, TimeSpan.FromSeconds(20));
        witness = StartOn(system, settings with { NodeName = "n2" }, "after-restart");
        forwarder.Tell(witness);
        AwaitStatus(witness, seen => seen is { IsHealthy: true, Role: "Follower" });

        // Commands sent in the meantime may have an unknown outcome. This one is safe to retry.
        AwaitCondition(() => Execute(Leader([first]), new Pay(0)).Kind == ReplyKind.Done, TimeSpan.FromSeconds(60));
        Assert.Equal(new Total(5), Value<Total>(ReadLinearizable(first)));
        Assert.Equal(ReplyKind.Refused, Read(witness, new GetTotal(), ReadConsistency.Local).Kind);
    }

    protected override void AfterAll()
    {
        base.AfterAll();
        foreach (var system in _systems)
            system.Terminate().Wait(TimeSpan.FromSeconds(20));
    }

    /// <summary>Settings that remove every entry covered by a snapshot from the log.</summary>
    private GroupSettings Compacting => SingleMember with
    {
        RequestTimeout = TimeSpan.FromSeconds(40),
        SnapshotChunkBytes = 1024,
        Raft = SingleMember.Raft with
        {
            TrailingEntries = 0,
            HeartbeatInterval = TimeSpan.FromMilliseconds(50),

            // The leader must not step down while the second member restarts, or while the machine is slow.
            ElectionTimeoutMin = TimeSpan.FromSeconds(20),
            ElectionTimeoutMax = TimeSpan.FromSeconds(21)
        },
    };

    private List<IActorRef> StartThree()
    {
        var systems = new[] { Sys, NewSystem("second"), NewSystem("third") };
        var settings = SingleMember with
        {
            Members = [.. systems.Select((system, i) => new MemberAddress($"n{i + 1}", AddressOf(system)))],
            IntroductionInterval = TimeSpan.FromMilliseconds(50),

            // Long enough that a slow machine does not depose the leader and make a command's outcome unknown.
            Raft = SingleMember.Raft with
            {
                HeartbeatInterval = TimeSpan.FromMilliseconds(50),
                ElectionTimeoutMin = TimeSpan.FromSeconds(4),
                ElectionTimeoutMax = TimeSpan.FromSeconds(5)
            },
        };
        return [.. systems.Select((system, i) => StartOn(system, settings with { NodeName = $"n{i + 1}" }))];
    }

    private IActorRef Leader(List<IActorRef> replicas)
    {
        IActorRef? leader = null;
        AwaitCondition(
            () => (leader = replicas.Find(
                replica => Status(replica) is { Role: "Leader" } status && status.AppliedIndex == status.LastLogIndex)) is not null,
            TimeSpan.FromSeconds(60));
        return leader!;
    }

    /// <summary>Runs a command on the leader, and retries on the next leader after a refusal.</summary>
    private Reply ExecuteOnLeader(List<IActorRef> replicas, object command)
    {
        var reply = default(Reply);
        AwaitCondition(() => (reply = Execute(Leader(replicas), command)).Kind != ReplyKind.Refused, TimeSpan.FromSeconds(60));
        Assert.Equal(ReplyKind.Done, reply.Kind);
        return reply;
    }

    /// <summary>Runs a linearizable read, and retries while there is no leader.</summary>
    private Reply ReadLinearizable(IActorRef replica)
    {
        var reply = default(Reply);
        AwaitCondition(() => (reply = Read(replica, new GetTotal())).Kind == ReplyKind.Done, TimeSpan.FromSeconds(60));
        return reply;
    }

    private ActorSystem NewSystem(string name)
    {
        var system = ActorSystem.Create(name, Configure("akka.actor.provider = remote"));
        _systems.Add(system);
        return system;
    }

    private static IActorRef StartOn(ActorSystem system, GroupSettings settings, string? name = null)
    {
        var fault = new TillFault();
        return ((ExtendedActorSystem)system).SystemActorOf(
            ReplicaActor.Props(settings, Props.Create(() => new Till(fault))), name ?? GroupPaths.Replica(settings.Name));
    }

    private static string AddressOf(ActorSystem system) => ((ExtendedActorSystem)system).Provider.DefaultAddress.ToString();

    /// <summary>Forwards every message to the actor ref that it has received last.</summary>
    private sealed class Forwarder : UntypedActor
    {
        private IActorRef _target = ActorRefs.Nobody;

        protected override void OnReceive(object message)
        {
            if (message is IActorRef target)
                _target = target;
            else
                _target.Forward(message);
        }
    }
}
