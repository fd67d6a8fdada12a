using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Tests;
using Akka.Smr.Replicas;
using Akka.Smr.Runtime;
using Akka.Smr.Tests.Support;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Tests that need several real replicas, each in its own actor system.</summary>
public sealed class WorldTests : ReplicaTest
{
    private readonly List<ActorSystem> _systems = [];

    public WorldTests()
        : base("akka.actor.provider = remote")
    {
    }

    [Fact]
    [Hazard(41)]
    public void The_index_of_a_reply_grows_from_command_to_command_and_leader_to_leader_as_a_fencing_token_must()
    {
        var replicas = BeginThree();
        var index = 0L;
        for (var i = 1; i <= 3; i++)
        {
            for (var j = 1; j <= 2; j++)
            {
                var reply = Done(replicas, new Pay(1));
                Assert.InRange(reply.At.Index.Value, index + 1, long.MaxValue);
                index = reply.At.Index.Value;
            }

            foreach (var replica in replicas)
                Assert.Equal(new Total(2 * i), Value<Total>(Confirmed(replica)));
            Ask<AdministrationDone>(Leader(replicas), new TransferLeadership(""));
        }
    }

    [Fact]
    [Hazard(37)]
    public void A_member_that_is_added_when_the_log_is_gone_is_brought_up_by_a_snapshot_and_counts()
    {
        var first = BeginAlone(Compacting);
        for (var i = 1; i <= 5; i++)
            Execute(first, new Pay(1));
        Assert.True(Ask<AdministrationDone>(first, DemandSnapshot.Instance).Succeeded);
        Until(first, status => status.FirstLogIndex == 7);

        var system = NewSystem("second");
        var second = BeginOn(system, Compacting with { NodeName = "n2", Bootstrap = BootstrapMode.Join });
        var added = Ask<AdministrationDone>(first, new ChangeMembership(MembershipStep.Add, "n2", AddressOf(system)));

        Assert.True(added.Succeeded, added.Error);
        var status = Until(second, seen => seen is { IsHealthy: true, SnapshotIndex: >= 6 });
        Assert.Equal(["n1", "n2"], status.Members.Select(member => member.Name).Order());
        Assert.Equal(new Total(5), Value<Total>(Confirmed(second)));
        var removed = Ask<AdministrationDone>(first, new ChangeMembership(MembershipStep.Remove, "n2", ""));
        Assert.True(removed.Succeeded, removed.Error);
        Assert.Equal("n1", Assert.Single(Status(first).Members).Name);
    }

    [Fact]
    [Hazard(44)]
    public void A_leader_whose_snapshot_is_damaged_brings_a_member_up_all_the_same()
    {
        var first = BeginAlone(Compacting);
        for (var i = 1; i <= 5; i++)
            Execute(first, new Pay(1));
        Assert.True(Ask<AdministrationDone>(first, DemandSnapshot.Instance).Succeeded);
        Until(first, status => status.FirstLogIndex == 7);
        Order(new StoreFaults { LosePieces = true });

        var system = NewSystem("second");
        var second = BeginOn(system, Compacting with { NodeName = "n2", Bootstrap = BootstrapMode.Join });
        var added = Ask<AdministrationDone>(first, new ChangeMembership(MembershipStep.Add, "n2", AddressOf(system)));

        Assert.True(added.Succeeded, added.Error);
        Until(second, seen => seen is { IsHealthy: true, SnapshotIndex: >= 6 });
        Assert.Equal(new Total(5), Value<Total>(Confirmed(second)));

        // The new member can only have received a new snapshot, which the leader took to replace the corrupt one.
        End(first);
        first = Begin(Compacting);
        Until(first, seen => seen is { IsHealthy: true, AppliedIndex: >= 6 });
    }

    [Fact]
    [Hazard(75)]
    public void A_witness_counts_and_has_no_state_and_stays_one_after_a_restart()
    {
        // Remoting drops many messages for an actor that has been recreated under the same path, so the leader must not step down and must
        // keep sending.
        var settings = Compacting with { Raft = Compacting.Raft with { ElectionTimeoutMin = TimeSpan.FromSeconds(20), ElectionTimeoutMax = TimeSpan.FromSeconds(21) } };
        var first = BeginAlone(settings);
        var system = NewSystem("second");
        var asWitness = settings with { NodeName = "n2", Bootstrap = BootstrapMode.Join, Members = [.. settings.Members, new("n2", AddressOf(system)) { IsWitness = true }] };
        var witness = BeginOn(system, asWitness);
        var added = Ask<AdministrationDone>(first, new ChangeMembership(MembershipStep.AddWitness, "n2", AddressOf(system)));
        Assert.True(added.Succeeded, added.Error);
        Assert.Equal(["voter", "witness"], Status(first).Members.Select(member => member.Kind).Order());

        // The quorum is two, so nothing is committed without the witness.
        Assert.Equal(new Total(5), Value<Total>(Execute(first, new Pay(5))));
        Assert.Equal(ReplyKind.Refused, Read(witness, new GetTotal(), ReadConsistency.Local).Kind);
        Assert.Equal(ReplyKind.Refused, Read(witness, new GetTotal()).Kind);
        Assert.Contains("is a witness", Ask<AdministrationDone>(witness, GetDigest.Instance).Error, StringComparison.Ordinal);

        system.Stop(witness);
        AwaitCondition(() => ((ExtendedActorSystem)system).Provider.ResolveActorRef(witness.Path.ToString()) is not { } left || !left.Equals(witness), TimeSpan.FromSeconds(20));
        witness = BeginOn(system, settings with { NodeName = "n2" });
        Until(witness, seen => seen is { IsHealthy: true, Role: "Follower" });

        // Commands sent in the meantime may have an unknown outcome. This one is safe to retry.
        AwaitCondition(() => Execute(Leader([first]), new Pay(0)).Kind == ReplyKind.Done, TimeSpan.FromSeconds(60));
        Assert.Equal(new Total(5), Value<Total>(Confirmed(first)));
        Assert.Equal(ReplyKind.Refused, Read(witness, new GetTotal(), ReadConsistency.Local).Kind);
    }

    protected override void AfterAll()
    {
        base.AfterAll();
        foreach (var system in _systems)
            system.Terminate().Wait(TimeSpan.FromSeconds(20));
    }

    /// <summary>Settings that remove every entry covered by a snapshot from the log.</summary>
    private GroupSettings Compacting => Alone with
    {
        RequestTimeout = TimeSpan.FromSeconds(40),
        SnapshotChunkBytes = 1024,
        Raft = Alone.Raft with { TrailingEntries = 0, HeartbeatInterval = TimeSpan.FromMilliseconds(50), ElectionTimeoutMin = TimeSpan.FromSeconds(1), ElectionTimeoutMax = TimeSpan.FromSeconds(2) },
    };

    private List<IActorRef> BeginThree()
    {
        var systems = new[] { Sys, NewSystem("second"), NewSystem("third") };
        var settings = Alone with
        {
            Members = [.. systems.Select((system, i) => new MemberAddress($"n{i + 1}", AddressOf(system)))],
            IntroductionInterval = TimeSpan.FromMilliseconds(50),

            // Long enough that a slow machine does not depose the leader and make a command's outcome unknown.
            Raft = Alone.Raft with { HeartbeatInterval = TimeSpan.FromMilliseconds(50), ElectionTimeoutMin = TimeSpan.FromSeconds(4), ElectionTimeoutMax = TimeSpan.FromSeconds(5) },
        };
        return [.. systems.Select((system, i) => BeginOn(system, settings with { NodeName = $"n{i + 1}" }))];
    }

    private IActorRef Leader(List<IActorRef> replicas)
    {
        IActorRef? leader = null;
        AwaitCondition(
            () => (leader = replicas.Find(replica => Status(replica) is { Role: "Leader" } status && status.AppliedIndex == status.LastLogIndex)) is not null,
            TimeSpan.FromSeconds(60));
        return leader!;
    }

    /// <summary>Runs a command on the leader, and retries on the next leader after a refusal.</summary>
    private Reply Done(List<IActorRef> replicas, object command)
    {
        var reply = default(Reply);
        AwaitCondition(() => (reply = Execute(Leader(replicas), command)).Kind != ReplyKind.Refused, TimeSpan.FromSeconds(60));
        Assert.Equal(ReplyKind.Done, reply.Kind);
        return reply;
    }

    /// <summary>Runs a linearizable read, and retries while there is no leader.</summary>
    private Reply Confirmed(IActorRef replica)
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

    private static IActorRef BeginOn(ActorSystem system, GroupSettings settings)
    {
        var fault = new TillFault();
        return ((ExtendedActorSystem)system).SystemActorOf(ReplicaActor.Props(settings, Props.Create(() => new Till(fault))), GroupPaths.Replica(settings.Name));
    }

    private static string AddressOf(ActorSystem system) => ((ExtendedActorSystem)system).Provider.DefaultAddress.ToString();
}
