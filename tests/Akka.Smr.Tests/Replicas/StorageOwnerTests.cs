using Akka.Actor;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Storage.Ownership;
using Akka.Smr.Tests.Support;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Tests that a group bootstraps at most once in a storage, even if its members are renamed.</summary>
[Trait("Category", "Slow")]
public sealed class StorageOwnerTests : PeeredTest
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(20);

    [Fact]
    [Hazard(64)]
    public void Storage_with_data_of_another_node_name_refuses_to_bootstrap_and_reports_that_name()
    {
        ExpectError("under the name \"n1\"");
        var replica = StartSingleMember();
        Execute(replica, new Pay(5));
        StopAfterRegistration(replica);

        replica = StartReplica(Renamed);
        var status = AwaitStatus(replica, status => status.Fault is not null);
        Assert.Equal(("Founding", false, ReplicaFault.NotAMember), (status.Role, status.IsHealthy, status.FaultKind));
        Assert.Contains("set akka.smr.node-name", status.Fault, StringComparison.Ordinal);
        StopReplica(replica);

        // A second start under the wrong name finds the data of the first, and is also refused.
        replica = StartReplica(Renamed);
        AwaitStatus(replica, status => status.FaultKind == ReplicaFault.NotAMember);
        StopReplica(replica);

        replica = StartSingleMember();
        Assert.Equal(new Total(5), Value<Total>(Read(replica, new GetTotal())));
    }

    [Fact]
    [Hazard(64)]
    public void Storage_with_snapshots_but_no_journal_refuses_to_bootstrap()
    {
        ExpectError("its journal has none");
        StopAfterRegistration(StartSingleMember());
        InjectFaults(new JournalFaults { Wipe = true });

        var replica = StartReplica(SingleMember);
        AwaitStatus(replica, status => status.FaultKind == ReplicaFault.NotAMember);
        StopReplica(replica);

        InjectFaults(new StoreFaults { Wipe = true });
        StartSingleMember();
    }

    [Fact]
    [Hazard(64)]
    public void Replica_with_data_of_another_node_name_can_still_join_an_existing_group()
    {
        var settings = Settings with { NodeName = "n9", Members = [new("n9", OwnAddress), .. Settings.Members.Skip(1)] };
        AllowError("under the name \"n1\"");
        StopAfterRegistration(StartSingleMember());

        N2.ConnectToRef(StartReplica(settings));
        var hello = N2.Expect<BootstrapHello>();
        Assert.False(hello.MayBootstrap);
        N2.Tell(new GroupExists(Name, GroupId, LogIndex.Zero));

        var fault = Event<SmrReplicaFaulted>(fault => fault.Detail.StartsWith("The group exists", StringComparison.Ordinal));
        Assert.Contains("under the name \"n1\"", fault.Detail, StringComparison.Ordinal);
    }

    [Fact]
    [Hazard(64)]
    public void Replica_that_missed_the_end_of_a_bootstrap_in_a_shared_storage_still_becomes_a_member()
    {
        AllowError("under the name \"n2\"");
        StartRegistry("n2").Tell(RegisterStorageOwner.Instance, TestActor);
        AwaitAssert(() => Assert.Equal(["n2"], Find("n1")), WaitTimeout);

        var replica = StartBootstrapped();

        Assert.True(Status(replica).IsHealthy);
    }

    [Fact]
    [Hazard(64)]
    public void Members_that_share_a_storage_have_an_entry_each()
    {
        foreach (var name in new[] { "n1", "n2", "n3", "n2" })
            StartRegistry(name).Tell(RegisterStorageOwner.Instance, TestActor);

        AwaitAssert(() => Assert.Equal(["n1", "n2", "n3"], Find("n4").Order()), WaitTimeout);
        Assert.Empty(Find("n1", "another"));
    }

    [Fact]
    public void Registry_actor_stops_after_writing_its_entry()
    {
        var registry = Watch(StartRegistry("n2"));

        registry.Tell(RegisterStorageOwner.Instance, TestActor);

        ExpectTerminated(registry, WaitTimeout);
        Assert.Equal(["n2"], Find("n1"));
    }

    [Fact]
    [Hazard(64)]
    public void Unreadable_storage_is_not_treated_as_empty()
    {
        InjectFaults(new StoreFaults { FailLoads = true });
        Assert.Contains(
            "unreadable", Ask<StorageOwnersUnknown>(StartRegistry("n1"), FindStorageOwners.Instance).Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void Entry_in_a_newer_format_still_counts_as_an_entry()
    {
        var entry = StorageOwnerEntry.Of("n1");
        Assert.Equal("n1", StorageOwnerEntry.Read(entry));
        Assert.Equal("smr-name\u0001n1"u8.ToArray(), entry);
        entry[8]++;
        Assert.Null(StorageOwnerEntry.Read(entry));
        Assert.Null(StorageOwnerEntry.Read(new object()));
    }

    /// <summary>Stops the replica after its name is in the registry. The replica itself does not wait for that write.</summary>
    private void StopAfterRegistration(IActorRef replica)
    {
        AwaitAssert(() => Assert.Equal(["n1"], Find("n1")), WaitTimeout);
        StopReplica(replica);
    }

    private GroupSettings Renamed => SingleMember with { NodeName = "n9", Members = [new("n9", OwnAddress)] };

    private IActorRef StartRegistry(string name, string group = Name) =>
        Sys.ActorOf(StorageOwnerRegistry.Props(SingleMember with { Name = group, NodeName = name }));

    private IReadOnlyList<string?> Find(string name, string group = Name) =>
        Ask<StorageOwnersFound>(StartRegistry(name, group), FindStorageOwners.Instance).Names;
}
