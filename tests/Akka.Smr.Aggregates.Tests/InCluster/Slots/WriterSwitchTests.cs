using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Storage.Slots;
using Akka.Smr.TestKit;
using Akka.Smr.TestKit.Storage;
using Xunit;
using static Akka.Smr.Aggregates.Tests.InCluster.Slots.SlotWorld;

namespace Akka.Smr.Aggregates.Tests.InCluster.Slots;

/// <summary>Tests when slots get writers, and takeovers between holders with and without one.</summary>
[Trait("Category", "Slow")]
[Trait("Clock", "Virtual")]
public sealed class WriterSwitchTests
{
    private const string Held = "akka.smr-upgrade.hold-feature-level = 9";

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
    public void Holders_get_writers_under_load_once_the_hold_has_ended_and_their_replicas_keep_running() => SimulatedWorld.Run(2, world =>
    {
        string[] nodes = ["a1", "a2", "b3"];
        var cluster = new SlotWorld(world);
        foreach (var node in new[] { "a1", "a2", "a3" })
        {
            cluster.Define(node, Held);
            cluster.Start(node);
        }

        cluster.AwaitMembers("a1", "a2", "a3").Write("a1");
        foreach (var node in nodes[..2])
        {
            world.RunUntil(world[node].Leave(), Long);
            world[node].Reconfigure("akka.smr-upgrade.hold-feature-level = off");
            cluster.Start(node);
            cluster.AwaitMembers(node).Write(node);
        }

        var disk = cluster.Add("b3").Write("b3").Define("observer").Disk;
        Assert.DoesNotContain(ClaimsIn(disk), static claim => claim.HasWriter);
        Assert.Empty(PositionsIn(disk));
        List<string> log = [];
        world.RunUntil(world["a3"].Leave(), Long);
        world.Trace.Logged = (_, line) => log.Add($"{line}");

        var end = world.Now + Long;
        while (PositionsIn(disk).Count < 6 && world.Now < end)
        {
            cluster.Write(nodes[cluster.Written.Count % 3]);
            world.RunFor(TimeSpan.FromMilliseconds(50));
        }

        Assert.Equal(6, ClaimsIn(disk).Count(static claim => claim.HasWriter));
        cluster.AwaitMembers(nodes).Write("a1").AssertHasAllWrites("b3");
        Assert.DoesNotContain(log, static line => line.Contains("no longer runs", StringComparison.Ordinal));
        Assert.DoesNotContain(log, static line => line.Contains("cannot write its claim", StringComparison.Ordinal));
    });

    [Theory]
    [InlineData(Held)]
    [InlineData(SharedDatabase.WithoutWriter)]
    public void Successor_without_a_writer_ends_the_writer_of_its_predecessor(string settings) => SimulatedWorld.Run(3, world =>
    {
        var cluster = new SlotWorld(world, size: 1, hasRegion: false).Add("old").AwaitMembers("old").Write("old");
        cluster.Define("new", settings);
        cluster.Start("new");
        world.RunFor(5 * Moment);
        world["old"].Clock.Drift(Stopped);
        world.Network.All.Partition();
        cluster.AwaitMembers("new");

        // The successor trims the journal, so that the unique key does not refuse the former holder's next record.
        for (var count = 0; count < 30; count++)
            cluster.Write("new");
        var request = cluster["old"].Client(Group).Execute<int>(new Append(-1));
        world.RunFor(Moment);

        Assert.False(request.IsCompleted);
        Assert.Null(cluster.MemberOn("old"));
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

    private static List<SlotClaim> ClaimsIn(SimulatedDisk disk) =>
    [
        .. from id in disk.PersistenceIds
           where id.StartsWith("smr:=slot:", StringComparison.Ordinal)
           from row in disk.Journal.Rows.Of(id)
           select SlotRecords.ReadClaim(row.Key, StorageEnvelope.Read(StoredRow.Read(row.Value).Payload.Bytes)),
    ];

    private static List<string> PositionsIn(SimulatedDisk disk) =>
        [.. disk.Snapshots.Rows.Keys.Where(static id => id.StartsWith("smr:=position:", StringComparison.Ordinal))];
}
