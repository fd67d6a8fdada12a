using Akka.Actor;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Tests;
using Akka.Smr.Storage.Ownership;
using Akka.Smr.Tests.Support;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Tests that a group bootstraps at most once in a storage, even if its members are renamed.</summary>
public sealed class ResidentsTests : PeeredTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    [Fact]
    [Hazard(64)]
    public void A_storage_that_holds_the_group_under_another_name_founds_none_and_says_which_name()
    {
        ExpectError("under the name \"n1\"");
        var replica = BeginAlone();
        Execute(replica, new Pay(5));
        EndAsResident(replica);

        replica = Begin(Renamed);
        var status = Until(replica, status => status.Fault is not null);
        Assert.Equal(("Founding", false, ReplicaFault.NotAMember), (status.Role, status.IsHealthy, status.FaultKind));
        Assert.Contains("set akka.smr.node-name", status.Fault, StringComparison.Ordinal);
        End(replica);

        // A second start under the wrong name finds the data of the first, and is also refused.
        replica = Begin(Renamed);
        Until(replica, status => status.FaultKind == ReplicaFault.NotAMember);
        End(replica);

        replica = BeginAlone();
        Assert.Equal(new Total(5), Value<Total>(Read(replica, new GetTotal())));
    }

    [Fact]
    [Hazard(64)]
    public void A_storage_whose_journal_is_gone_founds_none_over_its_snapshots()
    {
        ExpectError("its journal has none");
        EndAsResident(BeginAlone());
        Order(new JournalFaults { Wipe = true });

        var replica = Begin(Alone);
        Until(replica, status => status.FaultKind == ReplicaFault.NotAMember);
        End(replica);

        Order(new StoreFaults { Wipe = true });
        BeginAlone();
    }

    [Fact]
    [Hazard(64)]
    public void Whoever_has_such_a_storage_takes_its_place_in_a_group_that_exists()
    {
        var settings = Settings with { NodeName = "n9", Members = [new("n9", OwnAddress), .. Settings.Members.Skip(1)] };
        AllowError("under the name \"n1\"");
        EndAsResident(BeginAlone());

        N2.MeetInPlace(Begin(settings));
        var introduction = N2.Expect<BootstrapHello>();
        Assert.False(introduction.MayFound);
        N2.Tell(new GroupExists(Name, GroupId, LogIndex.Zero));

        var fault = Event<SmrReplicaFaulted>(fault => fault.Detail.StartsWith("The group exists", StringComparison.Ordinal));
        Assert.Contains("under the name \"n1\"", fault.Detail, StringComparison.Ordinal);
    }

    [Fact]
    [Hazard(64)]
    public void Whoever_missed_the_end_of_a_founding_in_a_shared_storage_is_told_of_it()
    {
        AllowError("under the name \"n2\"");
        Register("n2").Tell(RegisterStorageOwner.Instance, TestActor);
        AwaitAssert(() => Assert.Equal(["n2"], Find("n1")), Patience);

        var replica = BeginFounded();

        Assert.True(Status(replica).IsHealthy);
    }

    [Fact]
    [Hazard(64)]
    public void Members_that_share_a_storage_have_an_entry_each()
    {
        foreach (var name in new[] { "n1", "n2", "n3", "n2" })
            Register(name).Tell(RegisterStorageOwner.Instance, TestActor);

        AwaitAssert(() => Assert.Equal(["n1", "n2", "n3"], Find("n4").Order()), Patience);
        Assert.Empty(Find("n1", "another"));
    }

    [Fact]
    public void The_register_ends_when_it_has_written_its_entry()
    {
        var register = Watch(Register("n2"));

        register.Tell(RegisterStorageOwner.Instance, TestActor);

        ExpectTerminated(register, Patience);
        Assert.Equal(["n2"], Find("n1"));
    }

    [Fact]
    [Hazard(64)]
    public void A_storage_that_does_not_answer_is_not_taken_for_a_free_one()
    {
        Order(new StoreFaults { FailLoads = true });
        Assert.Contains("unreadable", Ask<ResidentsUnknown>(Register("n1"), FindResidents.Instance).Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void An_entry_of_a_later_version_is_an_entry_all_the_same()
    {
        var entry = StorageOwnerEntry.Of("n1");
        Assert.Equal("n1", StorageOwnerEntry.Read(entry));
        Assert.Equal("smr-name\u0001n1"u8.ToArray(), entry);
        entry[8]++;
        Assert.Null(StorageOwnerEntry.Read(entry));
        Assert.Null(StorageOwnerEntry.Read(new object()));
    }

    /// <summary>Stops the replica after its name is in the registry. The replica itself does not wait for that write.</summary>
    private void EndAsResident(IActorRef replica)
    {
        AwaitAssert(() => Assert.Equal(["n1"], Find("n1")), Patience);
        End(replica);
    }

    private GroupSettings Renamed => Alone with { NodeName = "n9", Members = [new("n9", OwnAddress)] };

    private IActorRef Register(string name, string group = Name) => Sys.ActorOf(StorageOwnerRegistry.Props(Alone with { Name = group, NodeName = name }));

    private IReadOnlyList<string?> Find(string name, string group = Name) => Ask<ResidentsFound>(Register(name, group), FindResidents.Instance).Names;
}
