using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Regions.Purging;
using Akka.Smr.Aggregates.Tests.Backups;
using Akka.Smr.Calls;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Erasures.GuestRegion;

namespace Akka.Smr.Aggregates.Tests.Erasures;

/// <summary>Restores backups from before and after a purge.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
[Hazard(108)]
public sealed class RestoredErasureTests : IDisposable
{
    private readonly BackupFolder _folder = new();
    private List<string> _ofJohn = [];

    public enum BackedUp
    {
        BeforeErasure,
        BeforePurge,
        AfterReuse,
    }

    private string Directory => $"group.backup.directory = \"{_folder.Path}\"";

    private string Records => Assert.Single(System.IO.Directory.GetFiles(_folder.Path, "orders.erased-*"));

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(BackedUp.BeforeErasure, "")]
    [InlineData(BackedUp.BeforePurge, "")]
    [InlineData(BackedUp.AfterReuse, "another Jane")]
    public void Restore_serves_no_purged_aggregate_and_keeps_a_later_one_of_its_id(BackedUp moment, string note)
    {
        BackUpAndPurge(moment);
        SimulatedWorld.Run(2, world =>
        {
            var region = Restore(world, Directory);
            Answer(world, region, note);

            Assert.Empty(region.NodesWithSecret());
            Assert.Equal(note.Length > 0 ? [note] : [], region.NotesOf("jane"));
            Assert.Equal(_ofJohn, region.NotesOf("john"));
            Assert.True(region.Region.RunAdmin(static admin => admin.ResumeAfterRestore()));
            world.RunFor(TimeSpan.FromSeconds(10));
            Assert.Empty(region.Attempts);
        });
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Proxy_with_a_plan_from_before_the_restore_gets_nothing_of_a_purged_aggregate(bool writes) => SimulatedWorld.Run(1, world =>
    {
        var region = new GuestRegion(world, Directory, nodes: 1).Start().Fill(chunks: 1);
        region.Region.AddNode(
            "n2",
            """
            akka.smr.regions.orders {
              members = ["n1=akka.tcp://sim@n1:2552"], replicas = 1, beacon-interval = 60 s, away-after = 5 min, replace-after = 1 h
              group.retry-interval = 50 ms
            }
            """);
        region.Await(region.Smr.Region("orders").Backup(_folder.File));
        region.EraseAndPurge("jane");
        region.Region.StartProxy("n2");
        var guests = Smr.Get(world["n2"].System).Aggregates("orders");
        region.Await(guests.Query<string>("john", new GetLastNote())).ValueOrThrow();

        region.Region.Kill("n1");
        world["n1"].Reconfigure(_folder.Restore("orders"));
        region.Region.Start("n1", wiped: true);

        if (writes)
            region.Await(guests.Execute("jane", new Note("another Jane"))).ValueOrThrow();
        else
            Assert.Equal("", region.Await(guests.Query<string>("jane", new GetLastNote())).ValueOrThrow());
        Answer(world, region, writes ? "another Jane" : "");
    });

    [Fact]
    public void Reader_of_a_restored_shard_gets_no_event_of_a_purged_aggregate()
    {
        BackUpAndPurge(BackedUp.BeforeErasure);
        SimulatedWorld.Run(2, world =>
        {
            var region = Restore(world, Directory);
            world.RunUntil(() => region.Smr.Groups.Any(static group => group.Name == "orders.1"), Long);
            var shard = region.Smr.Client("orders.1");
            Task<IReadOnlyList<PublishedEvent>> read;
            do
            {
                read = shard.ReadEvents(after: null);
                world.RunUntil(() => read.IsCompleted, Long);
            }
            while (!read.IsCompletedSuccessfully || region.Await(read).Count == 0);

            var events = region.Await(read).Select(static one => (AggregateEvent)one.Event).ToList();
            Assert.Contains(events, static one => one.AggregateId == "john");
            Assert.DoesNotContain(events, static one => one is { AggregateId: "jane", Event: Note });
        });
    }

    [Fact]
    public void Restore_without_a_directory_finds_the_records_beside_its_file_and_ignores_a_late_erasure()
    {
        BackUpAndPurge(BackedUp.BeforeErasure);
        File.WriteAllText(Records, $"\r\n{File.ReadAllText(Records).ReplaceLineEndings("\r\n")}  ", System.Text.Encoding.Unicode);
        SimulatedWorld.Run(2, world =>
        {
            var region = Restore(world);
            Answer(world, region, "");
            region.Send("jane", new Note("another Jane"));

            world.RunUntil(EraseCall.Send(region.Smr, "orders", "jane", new EraseAggregate { IsRepeated = true }, default), Long);

            Assert.Equal("another Jane", region.LastNoteOf("jane"));
        });
    }

    [Fact]
    public void Restore_of_an_earlier_backup_leaves_a_later_backup_its_aggregate_of_a_reused_id()
    {
        var later = Path.Combine(_folder.Path, "later");
        BackUpAndPurge(BackedUp.BeforeErasure, later);
        SimulatedWorld.Run(2, world =>
        {
            var region = Restore(world, Directory);
            world.RunUntil(region.Smr.WaitUntilServing("orders", Long), Long);
            Assert.Equal("", region.Await(region.Guests.Query<string>("jane", new GetLastNote())).ValueOrThrow());
            region.Await(region.Smr.Client("orders.1").Unsubscribe("mailer"));
            Assert.Empty(region.Purge().Remaining);
        });
        File.Move(later, _folder.File, overwrite: true);

        Assert.Single(File.ReadAllLines(Records));
        SimulatedWorld.Run(3, world => Answer(world, Restore(world), "another Jane"));
    }

    [Fact]
    public void Malformed_record_keeps_the_region_from_starting_until_the_operator_declines()
    {
        BackUpAndPurge(BackedUp.BeforeErasure);
        File.AppendAllText(Records, "{\"id\":\"john\"}");
        SimulatedWorld.Run(2, world =>
        {
            var region = Restore(world);
            world.RunFor(TimeSpan.FromSeconds(10));
            Assert.False(region.Region.RunAdmin(static admin => admin.Plan()).IsFounded);
            Assert.Contains("Line 2 of", region.Region.StatusOf(0, "n1").RestoreWarning, StringComparison.Ordinal);

            foreach (var node in region.Region.Nodes)
                world[node].Reconfigure("akka.smr.regions.orders.restore-purged = on");
            region.Region.RestartAll();

            Answer(world, region, Secret + new string('x', 10_000));
            Assert.Equal(_ofJohn.Count, region.NotesOf("jane").Count);
        });
    }

    [Fact]
    public void Purge_is_not_complete_until_its_erasures_are_recorded() => SimulatedWorld.Run(1, world =>
    {
        var directory = $"{_folder.Path}/backups";
        var region = new GuestRegion(world, $"group.backup.directory = \"{directory}\"", nodes: 1).Start().Fill(chunks: 1);
        System.IO.Directory.Delete(directory, recursive: true);
        File.WriteAllText(directory, "not a folder");
        region.Erase("jane");

        Assert.StartsWith("The erasures are not recorded", Assert.Single(region.Purge().Remaining), StringComparison.Ordinal);

        File.Delete(directory);
        var report = region.Purge();
        Assert.Empty(report.Remaining);
        Assert.Contains("orders.erased-*", report.OutOfReach[0], StringComparison.Ordinal);
        Assert.Contains("\"id\":\"jane\"", File.ReadAllText(System.IO.Directory.GetFiles(directory, "orders.erased-*")[0]), StringComparison.Ordinal);
    });

    /// <summary>Asks from the start, so that the first answer shows what the region serves first.</summary>
    private static void Answer(SimulatedWorld world, GuestRegion region, string expected)
    {
        for (var end = world.Now + Long; world.Now < end;)
        {
            if (region.Await(region.Guests.Query<string>("jane", new GetLastNote())) is not { IsDone: true } answer)
                continue;
            Assert.Equal(expected, answer.Value);
            return;
        }

        Assert.Fail("The region does not serve.");
    }

    private GuestRegion Restore(SimulatedWorld world, string more = "")
    {
        var region = new GuestRegion(world, more, ofSystems: _folder.Restore("orders"));
        foreach (var node in region.Region.Nodes)
            region.Region.Start(node);
        return region;
    }

    private void BackUpAndPurge(BackedUp moment, string? laterBackup = null) => SimulatedWorld.Run(1, world =>
    {
        var region = new GuestRegion(world, Directory, nodes: 1).Start();
        region.Await(region.Smr.Client("orders.1").Subscribe("mailer"));
        _ofJohn = region.Fill(chunks: 2).OfJohn;
        region.Send("jane", new Invite(Secret));
        BackUpIf(BackedUp.BeforeErasure);
        region.Erase("jane");
        BackUpIf(BackedUp.BeforePurge);
        region.Await(region.Smr.Client("orders.1").Unsubscribe("mailer"));
        Assert.Empty(region.Purge().Remaining);
        region.Send("jane", new Note("another Jane"));
        BackUpIf(BackedUp.AfterReuse);
        if (laterBackup is not null)
            region.Await(region.Smr.Region("orders").Backup(laterBackup));

        void BackUpIf(BackedUp now)
        {
            if (moment == now)
                region.Await(region.Smr.Region("orders").Backup(_folder.File));
        }
    });
}
