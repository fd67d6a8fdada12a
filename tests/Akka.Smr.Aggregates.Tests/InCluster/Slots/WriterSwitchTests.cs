using Akka.Actor;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Storage.Slots;
using Akka.Smr.TestKit;
using Akka.Smr.TestKit.Storage;
using Xunit;
using static Akka.Smr.Aggregates.Tests.InCluster.Slots.SlotWorld;

namespace Akka.Smr.Aggregates.Tests.InCluster.Slots;

/// <summary>Tests that every claim has a writer, and the takeover from an earlier version's holder without one.</summary>
[Trait("Category", "Slow")]
[Trait("Clock", "Virtual")]
public sealed class WriterSwitchTests
{
    private static readonly TimeSpan Moment = TimeSpan.FromSeconds(1);

    [Fact]
    public void New_group_and_a_successor_have_writers_from_their_first_claims() => SimulatedWorld.Run(1, world =>
    {
        var cluster = new SlotWorld(world, size: 1, hasRegion: false).Add("a1").AwaitMembers("a1").Write("a1").Add("a2");

        world.RunUntil(world["a1"].Leave(), Long);

        cluster.AwaitMembers("a2").AssertHasAllWrites("a2");
        Assert.Equal([true, true], ClaimsIn(world["a2"].Disk).Select(static claim => claim.HasWriter));
    });

    [Fact]
    public void Successors_of_holders_without_writers_get_writers_at_once_even_under_a_hold() => SimulatedWorld.Run(2, world =>
    {
        string[] nodes = ["a1", "a2", "a3"];
        var cluster = new SlotWorld(world) { Settings = $"akka.smr-upgrade.hold-feature-level = {FeatureLevels.Previous}" };
        var disk = cluster.Add(nodes).AwaitMembers(nodes).Write("a1").Define("observer").Disk;
        StoreClaimsWithoutWriters(disk);
        for (var replaced = 1; replaced <= nodes.Length; replaced++)
        {
            var successor = $"b{replaced}";
            cluster.Add(successor);
            world.RunUntil(world[nodes[replaced - 1]].Leave(), Long);

            cluster.AwaitMembers(successor).Write(successor);

            // The group and the region have three slots each.
            Assert.Equal(2 * replaced, ClaimsIn(disk).Count(static claim => claim.HasWriter));
        }

        cluster.AssertHasAllWrites("b1");
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Silent_holder_without_a_writer_keeps_its_slot_until_it_releases_it_or_is_removed(bool releases) =>
        SimulatedWorld.Run(6, world =>
        {
            var cluster = new SlotWorld(world, hasRegion: false).Add("a1", "a2", "a3").AwaitMembers("a1", "a2", "a3").Write("a1");
            var silent = SimulatedGroup.AddressOf("a3");
            var disk = world["a3"].Disk;
            StoreClaimsWithoutWriters(disk);
            disk.Stall();
            cluster.Add("new");

            world.RunFor(3 * SlotExpiry.Timeout);

            Assert.Equal(3, ClaimsIn(disk).Count);
            Assert.Contains($"its holder {silent} runs an earlier version", cluster.StatusOf("new").Move, StringComparison.Ordinal);
            if (releases)
            {
                disk.Resume();
                world.RunUntil(world["a3"].Leave(), Long);
            }
            else
            {
                world["a3"].Kill();
                cluster.ClusterOf("a1").Down(Address.Parse(silent));
            }

            cluster.AwaitMembers("new").Write("new").AssertHasAllWrites("new");
            Assert.Single(ClaimsIn(disk), static claim => claim.HasWriter);
        });

    [Fact]
    [Hazard(60)]
    public void Vacant_slot_is_not_claimed_until_an_outdated_holder_of_another_one_has_stopped() => SimulatedWorld.Run(5, world =>
    {
        var cluster = new SlotWorld(world, hasRegion: false);
        cluster.Add("a1", "a2", "a3").AwaitMembers("a1", "a2", "a3").Write("a1");
        var outdated = SimulatedGroup.AddressOf("a1");
        var id = $"smr:=slot:{Group}:{cluster.StatusOf("a1").Slots.Single(slot => slot.Holder == outdated).Number}";
        var disk = cluster.Define("new").Disk;
        StoreClaimsWithoutWriters(disk);
        var renewals = 1000;
        world["a1"].Disk.Stall();
        RenewAsOutdated(Moment);
        var leaving = world["a3"].Leave();
        cluster.Start("new");

        RenewAsOutdated(40 * Moment);

        Assert.True(leaving.IsCompleted);
        Assert.Equal(FeatureLevels.DescribeOutdated(outdated), cluster.StatusOf("new").Move);
        Assert.Equal([false, false, false], ClaimsIn(disk).Select(static claim => claim.HasWriter));
        world["a1"].Kill();
        cluster.ClusterOf("a2").Down(Address.Parse(outdated));
        cluster.AwaitMembers("new").AssertHasAllWrites("new");

        // The renewals of version 1.4.0 describe no cluster.
        void RenewAsOutdated(TimeSpan duration)
        {
            for (var end = world.Now + duration; world.Now < end; world.RunFor(Moment))
            {
                var row = StoredRow.Read(disk.Snapshots.Rows.Find(id, 1)!);
                var bytes = StorageEnvelope.Write(SlotRecords.Join("renewal 1", $"{++renewals}"));
                disk.Snapshots.Rows.Set(id, 1, (row with { Payload = row.Payload with { Bytes = bytes } }).Write());
            }
        }
    });

    [Fact]
    public void Claim_fails_if_another_slot_was_claimed_since_the_survey() => SimulatedWorld.Run(4, world =>
    {
        var cluster = new SlotWorld(world, size: 2, hasRegion: false).Add("a1", "a2").AwaitMembers("a1", "a2");
        var disk = cluster.Define("b1").Disk;
        world.RunUntil(world["a1"].Leave(), Long);
        cluster.Start("b1");
        world.RunUntil(() => disk.Journal.PendingWrites.Any(static write => write.Contains("=slot", StringComparison.Ordinal)), Long);
        disk.Stall();
        var slot = cluster.StatusOf("a2").Slots.Single(static one => one.Holder == SimulatedGroup.AddressOf("a2")).Number;
        var id = $"smr:=slot:{Group}:{slot}";
        disk.Journal.Rows.Set(id, 2, disk.Journal.Rows.Find(id, 1));

        disk.Resume();
        world.RunUntil(() => !disk.IsWriting, Long);

        Assert.Equal(3, ClaimsIn(disk).Count);
        world.RunUntil(() => cluster.MemberOn("b1") is not null, 5 * Moment);
    });

    /// <summary>Rewrites all claims as <c>claim 1</c>. Only the nodes that start later read them.</summary>
    private static void StoreClaimsWithoutWriters(SimulatedDisk disk)
    {
        foreach (var id in disk.PersistenceIds.Where(static id => id.StartsWith("smr:=slot:", StringComparison.Ordinal)).ToList())
        {
            var row = StoredRow.Read(disk.Journal.Rows.Find(id, 1)!);
            var claim = SlotRecords.ReadClaim(1, StorageEnvelope.Read(row.Payload.Bytes)) with { HasWriter = false };
            var bytes = StorageEnvelope.Write(SlotRecords.Of(claim));
            disk.Journal.Rows.Set(id, 1, (row with { Payload = row.Payload with { Bytes = bytes } }).Write());
        }
    }

    private static List<SlotClaim> ClaimsIn(SimulatedDisk disk) =>
    [
        .. from id in disk.PersistenceIds
           where id.StartsWith("smr:=slot:", StringComparison.Ordinal)
           from row in disk.Journal.Rows.Of(id)
           select SlotRecords.ReadClaim(row.Key, StorageEnvelope.Read(StoredRow.Read(row.Value).Payload.Bytes)),
    ];
}
