using System.Text;
using Akka.Actor;
using Akka.Persistence;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Storage.Sqlite;
using Akka.Smr.TestKit;
using Akka.Smr.TestKit.Storage;
using Xunit;
using static Akka.Smr.Aggregates.Tests.InCluster.Slots.SlotWorld;

namespace Akka.Smr.Aggregates.Tests.InCluster.Slots;

/// <summary>Tests that a node on a copy of the database is refused, and that no holder in the same database is taken for one.</summary>
[Trait("Category", "Slow")]
[Trait("Clock", "Virtual")]
public sealed class SlotCopyTests
{
    private static readonly string[] Holders = ["a1", "a2", "a3"];

    [Fact]
    public void Cluster_on_a_copy_of_the_database_does_not_reach_its_source() => SimulatedWorld.Run(3, world =>
    {
        var source = StartHolders(world);
        var clone = DefineCopy(world);

        clone.Start("copy");

        for (var attempt = 0; attempt < 7; attempt++)
            Assert.False(clone.Await(clone["copy"].Client(Group).Execute<int>(new Append(-1))).IsDone);
        Assert.Equal(ReplicaFault.CopiedStorage, clone.ReplicaOn("copy").FaultKind);
        source.Write("a2").AssertHasAllWrites("a3");
    });

    [Fact]
    public void Members_stop_a_copy_whose_original_has_moved() => SimulatedWorld.Run(1, world =>
    {
        var source = StartHolders(world).Add("new");
        var clone = DefineCopy(world, $"akka.smr.node-name = {source.MemberOn("a3")}");
        world.RunUntil(world["a3"].Leave(), Long);
        source.AwaitMembers("new");

        clone.Start("copy");
        world.RunFor(TimeSpan.FromSeconds(28));

        Assert.Equal(ReplicaFault.CopiedStorage, clone.ReplicaOn("copy").FaultKind);
    });

    [Fact]
    public void Members_do_not_follow_a_copy_whose_original_is_down() => SimulatedWorld.Run(1, world =>
    {
        var source = StartHolders(world);
        var clone = DefineCopy(world, $"akka.smr.node-name = {source.MemberOn("a3")}");
        world["a3"].Kill();

        clone.Start("copy");
        world.RunFor(TimeSpan.FromSeconds(28));

        Assert.NotNull(clone.MemberOn("copy"));
        Assert.Equal(Holders.Select(SimulatedGroup.AddressOf), source.ReplicaOn("a1").Members.Select(static one => one.Address).Order());
    });

    /// <summary>Without its last record, the member needs a new storage id.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Successor_repairs_corrupt_storage_at_its_new_address(bool losesEnd) => SimulatedWorld.Run(1, world =>
    {
        var cluster = StartHolders(world);
        var member = cluster.MemberOn("a3")!;
        world["a3"].Kill();
        Corrupt(world["a3"].Disk, member, losesEnd);

        cluster.Add("new").AwaitMembers("new");

        world["a1"].Kill();
        world.RunFor(TimeSpan.FromSeconds(5));
        cluster.Write("new").AssertHasAllWrites("new");
    });

    [Fact]
    public void Corrupt_copy_does_not_replace_the_storage_id_of_its_original() => SimulatedWorld.Run(1, world =>
    {
        var source = StartHolders(world);
        var member = source.MemberOn("a3")!;
        world.RunUntil(world["a3"].Leave(), Long);
        var clone = DefineCopy(world, $"akka.smr.node-name = {member}");
        Corrupt(world["copy"].Disk, member, losesEnd: true);

        source.Start("copy");
        world.RunUntil(() => clone.MemberOn("copy") is not null, Long);
        world.RunFor(TimeSpan.FromSeconds(15));

        Assert.Equal(Holders.Select(SimulatedGroup.AddressOf), source.ReplicaOn("a1").Members.Select(static one => one.Address).Order());
        source.Add("new").AwaitMembers("new").AssertHasAllWrites("new");
    });

    [Fact]
    public void Former_holder_is_not_reported_as_a_copy() => SimulatedWorld.Run(1, world =>
    {
        var cluster = StartHolders(world).Add("new");

        cluster.PauseDuringTakeover("a3", successor: "new");

        Assert.Null(cluster.ReplicaOn("a1").CopyWarning);
        Assert.Null(cluster.ReplicaOn("a2").CopyWarning);
    });

    /// <summary>The voters have the smaller size, so they do not read the learner's slot.</summary>
    [Fact]
    public void Hellos_of_a_former_learner_do_not_stop_its_successor() => SimulatedWorld.Run(1, world =>
    {
        const string Larger = $"akka.smr.groups.{Group}.bootstrap-expect = 4";
        const string FrequentHellos = "akka.smr.group.raft { election-timeout-min = 300 ms, election-timeout-max = 500 ms }";
        var cluster = StartHolders(world, "akka.smr.group.raft.sleep-after = 0");
        var former = cluster.Define("former", $"{Larger}\n{FrequentHellos}");
        cluster.Start("former");
        world.RunUntil(() => cluster.MemberOn("former") is not null, Long);
        var added = cluster["a1"].Client(Group).AddLearner(cluster.MemberOn("former")!, SimulatedGroup.AddressOf("former"));
        Assert.True(cluster.Await(added).IsDone);
        cluster.AwaitMembers("former");

        // With the slow clock, the learner still sends hellos when its successor starts.
        former.Disk.Stall();
        former.Clock.Drift(-700_000);
        cluster.Define("next", Larger);
        cluster.Start("next");

        cluster.AwaitMembers("next").AssertHasAllWrites("next");
    });

    /// <summary>A member of version 1.4.0 sends such a notice to a holder that it has once refused.</summary>
    [Fact]
    public void Holder_ignores_a_notice_that_takes_it_for_a_copy_of_its_predecessor() => SimulatedWorld.Run(1, world =>
    {
        var cluster = StartHolders(world).Add("new");
        world.RunUntil(world["a3"].Leave(), Long);
        cluster.AwaitMembers("new");
        var replica = world["a1"].System.ActorSelection(GroupPaths.ReplicaAt(Address.Parse(SimulatedGroup.AddressOf("new")), Group));
        var group = cluster.Await(replica.Ask<BootstrapHello>(new GetIdentity(Group) { IsAddressCheck = true }, Long)).Group;
        var notice = new GroupExists(Group, group, LogIndex.Zero) { MemberAt = SimulatedGroup.AddressOf("a3"), RecordedAt = new(1000) };

        replica.Tell(notice, cluster["a1"].Client(Group).Proxy);
        world.RunFor(TimeSpan.FromSeconds(1));

        Assert.Equal(ReplicaFault.None, cluster.ReplicaOn("new").FaultKind);
    });

    [Fact]
    public void Refusal_that_version_1_4_has_stored_does_not_stop_the_next_holder() => SimulatedWorld.Run(1, world =>
    {
        var cluster = new SlotWorld(world, size: 1, hasRegion: false).Add("a1").AwaitMembers("a1").Write("a1");
        var records = world["a1"].Disk.PersistenceIds.Single(id => id.StartsWith($"smr:{Group}:{Group}-1:", StringComparison.Ordinal));
        var refusal = StorageEnvelope.Write(new SnapshotPiece(Encoding.UTF8.GetBytes(SimulatedGroup.AddressOf("gone"))));
        var save = new SaveSnapshot(new SnapshotMetadata($"{records}:copy", 1000, DateTime.UnixEpoch), refusal);
        DurablePlugins.Of(world["a1"].System).SnapshotStore("").Tell(save, ActorRefs.Nobody);

        world.RunUntil(world["a1"].Leave(), Long);

        cluster.Add("a2").AwaitMembers("a2").AssertHasAllWrites("a2");
    });

    private static SlotWorld StartHolders(SimulatedWorld world, string settings = "") =>
        new SlotWorld(world, hasRegion: false) { Settings = settings }.Add(Holders).AwaitMembers(Holders).Write("a1");

    /// <summary>Corrupts the first or the last record of a member.</summary>
    private static void Corrupt(SimulatedDisk disk, string member, bool losesEnd)
    {
        var records = disk.PersistenceIds.Single(id => id.StartsWith($"smr:{Group}:{member}:", StringComparison.Ordinal));
        disk.Damage(records, disk.EventsOf(records)[losesEnd ? ^1 : 0]);
    }

    private static SlotWorld DefineCopy(SimulatedWorld world, string settings = "")
    {
        var clone = new SlotWorld(world, hasRegion: false);
        var disk = clone.Define("copy", settings).Disk;
        disk.Journal.Rows = Copy(world.Database.Journal);
        disk.Snapshots.Rows = Copy(world.Database.Snapshots);
        return clone;
    }

    private static DiskRows Copy(DiskRows rows)
    {
        var copy = new DiskRows();
        foreach (var key in rows.Keys)
        {
            foreach (var (number, row) in rows.Of(key))
                copy.Set(key, number, row);
        }

        return copy;
    }
}
