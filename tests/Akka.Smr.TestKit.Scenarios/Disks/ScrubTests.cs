using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Replicas;
using Akka.Smr.StateMachines;
using Akka.Smr.Storage.Tables;
using Akka.Smr.TestKit.Scenarios.Recovery;
using Akka.Smr.TestKit.Scenarios.Sites;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Recovery.RecoveryWorld;

namespace Akka.Smr.TestKit.Scenarios.Disks;

public sealed class ScrubTests
{
    internal const string Records = @"^smr:\w+:\w+:[^:]+$";

    [Theory]
    [InlineData(Records, 1, "The journal cannot be read")]
    [InlineData(Records, 3, "The journal cannot be read")]
    [InlineData("^smr:notes:n1$", 1, "The storage id is")]
    [InlineData(":mark$", 1, "The high-water mark is")]
    [InlineData("-snaps$", 1, "The list of snapshots is")]
    [InlineData("-snap-", 1, "The manifest of")]
    [InlineData("-snap-", 2, "Piece ")]
    public void Only_member_repairs_a_changed_and_a_missing_row_and_restarts(string id, int fromEnd, string finding) => Run(1, 1, group =>
    {
        foreach (var round in new[] { 0, 1 })
        {
            group.Write("n1", (6 * round) + 1, 3);
            Assert.True(group.Await(group["n1"].TakeSnapshot()).IsDone);
            group.Write("n1", (6 * round) + 4, 3);
            group.World.RunFor(TimeSpan.FromSeconds(5));
            Corrupt(group.World["n1"].Disk, id, fromEnd, removes: round == 1);

            AssertRepaired(group.Await(group["n1"].Scrub()), finding);

            group.Crash("n1");
            group.Start("n1");
            Assert.Equal(Enumerable.Range(1, 6 * (round + 1)), group.Read("n1"));
            Assert.Equal(0, group.Await(group["n1"].Scrub()).Corruptions);
        }
    });

    [Fact]
    public void Log_that_exceeds_one_record_is_replaced_by_a_snapshot() => Run(
        2,
        1,
        group =>
        {
            group.Write("n1", 1, 12);
            Corrupt(group.World["n1"].Disk, Records, fromEnd: 5);

            AssertRepaired(group.Await(group["n1"].Scrub()), "The journal");

            Assert.True(group.Await(group["n1"].Status()).SnapshotIndex >= 12);
        },
        "akka.smr.group.raft { max-record-entries = 4, max-append-entries = 4 }");

    [Fact]
    public void Member_without_a_quorum_repairs_its_journal_and_keeps_uncommitted_entries() => Run(3, 3, group =>
    {
        group.Write("n1", 1, 3);
        var leader = group.Await(group["n1"].Status()).Leader!;
        group.Write(leader, 4, 1);
        group.Crash([.. group.World.Nodes.Select(static node => node.Name).Except([leader])]);
        Assert.False(group.Await(group[leader].Execute<int>(new Note(5), "five", 1)).IsDone);
        var before = group.Await(group[leader].Status());
        Corrupt(group.World[leader].Disk, Records);

        AssertRepaired(group.Await(group[leader].Scrub()), "The journal");

        group.Crash(leader);
        group.Start(leader);
        var after = group.AwaitStatus(leader, static status => status.IsHealthy);
        Assert.True(before.LastLogIndex > before.CommitIndex);
        Assert.Equal((before.LastLogIndex, before.Term), (after.LastLogIndex, after.Term));
    });

    [Fact]
    public void Corrupt_events_are_fetched_from_another_member_whatever_the_time() => Run(
        4,
        3,
        group =>
        {
            group.Write("n1", 1, 6, padding: 30_000);

            // The number of a write attempt comes from the clock, and wraps after 655 seconds.
            group.World.RunFor(TimeSpan.FromSeconds(600));
            Corrupt(group.World["n2"].Disk, "-events$");

            AssertRepaired(group.Await(group["n2"].Scrub()), "The events from");
        },
        "akka.smr { group.raft.sleep-after = 5 s, pulse-interval = 10 s, pulse-timeout = 60 s }");

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Leader_with_a_corrupt_row_copies_its_tables_or_else_keeps_serving(int members) => SimulatedWorld.Run(5, world =>
    {
        var group = new SimulatedGroup(world, Name, Props.Create<Rows>(), [.. Enumerable.Range(1, members).Select(static n => $"n{n}")]);
        group.Start();
        for (var number = 1; number <= 9; number++)
            group.Ask<int>("n1", new Note(number), Long);
        var leader = world.RunUntil(Smr.Get(world["n1"].System).Status(Name), Long).Leader!;
        var (client, files) = (Smr.Get(world[leader].System).Client(Name), world[leader].Disk.Tables);
        Assert.True(world.RunUntil(client.TakeSnapshot(), Long).IsDone);
        using var file = files.Open(files.List()[0], 0);
        var row = file.Scan(KeySpace.Rows, KeyRange.All).ElementAt(3);
        file.Write(writer => writer.Put([(byte)KeySpace.Rows, .. row.Key], [.. row.Stored, 1]));

        var storage = world.RunUntil(client.Scrub(), Long);

        if (members > 1)
            AssertRepaired(storage, "The table file");
        else
            Assert.Contains("need another healthy member", storage.Corruption, StringComparison.Ordinal);
        Assert.Equal(10, group.Ask<int>(leader, new Note(10), Long));
    });

    [Fact]
    public void List_of_snapshots_that_is_corrupt_at_the_start_is_rebuilt_with_the_current_snapshot() => Run(6, 1, group =>
    {
        var disk = group.World["n1"].Disk;
        group.Write("n1", 1, 2);
        group.Await(group["n1"].TakeSnapshot());
        group.World.RunFor(TimeSpan.FromSeconds(2));
        group.Crash("n1");
        Corrupt(disk, "-snaps$");
        group.Start("n1");
        group.AwaitStatus("n1", static status => status.Storage!.Repairs == 1);

        group.Write("n1", 3, 1);
        Assert.True(group.Await(group["n1"].TakeSnapshot()).IsDone);
        var rows = disk.Snapshots.Rows;
        group.World.RunUntil(
            () => rows.Keys.Count(id => id.Contains("-snap-", StringComparison.Ordinal) && rows.Of(id).Count > 0) == 1, Long);
    });

    [Fact]
    public void Data_that_is_trimmed_during_a_scrub_is_no_corruption() => Run(
        7,
        1,
        group =>
        {
            group.Write("n1", 1, 10, padding: 20_000);
            group.Await(group["n1"].TakeSnapshot());
            group.Write("n1", 11, 5);

            var scrub = group["n1"].Scrub();
            for (var number = 20; !scrub.IsCompleted; number += 2)
            {
                group.World.RunFor(TimeSpan.FromMilliseconds(450));
                group.Await(group["n1"].TakeSnapshot());
                group.Write("n1", number, 2);
            }

            Assert.True(group.Await(scrub) is { Corruptions: 0, Scrub: { Failure: null, Percent: 100 } });
        },
        "akka.smr.group { scrub-rate = 64 KiB, journal-restart-interval = 100 ms }");

    [Fact]
    public void Scrub_continues_after_restarts_and_stays_overdue_until_it_is_complete() => SimulatedWorld.Run(13, world =>
    {
        var config = ConfigurationFactory.ParseString("akka.smr.group.scrub-rate = 64 KiB");
        var group = new SimulatedGroup(world, "interrupted", Props.Create<Notebook>(), ["n1"], config);
        group.Start();
        for (var number = 1; number <= 16; number++)
            group.Ask<int>("n1", new Note(number, new string('x', 60_000)), Long);
        world.RunUntil(Client().TakeSnapshot(), Long);
        _ = Client().Scrub();
        world.RunFor(TimeSpan.FromSeconds(20));

        // The journal, the snapshot and the events each take about 15 s.
        for (var starts = 0; world.RunUntil(Client().Status(), Long).Storage!.Scrub is not { IsRunning: false }; starts++)
        {
            Assert.True(starts < 4, $"{world.RunUntil(Client().Status(), Long).Storage}");
            Assert.Equal(starts > 0, IsOverdue());

            // The gauges of a crashed node would remain in this process.
            group.Replica("n1").Tell(DeactivateReplica.Instance);
            world.RunFor(TimeSpan.FromMilliseconds(1));
            world["n1"].Crash();
            world.RunFor(TimeSpan.FromDays(3));
            group.Start("n1");
            world.RunFor(TimeSpan.FromSeconds(55));
        }

        Assert.False(IsOverdue());
        Assert.Empty(world["n1"].Disk.Snapshots.Rows.Keys.Where(static id => id.EndsWith(":scrub", StringComparison.Ordinal))
            .SelectMany(world["n1"].Disk.Snapshots.Rows.Of));

        SmrClient Client() => Smr.Get(world["n1"].System).Client(group.Name);

        static bool IsOverdue() => BadDiskTests.Measure("smr.storage.problem").Contains("interrupted n1 scrub_overdue 1");
    });

    [Fact]
    public void Outage_of_the_storage_fails_the_scrub_and_is_no_corruption() => Run(8, 1, group =>
    {
        group.Write("n1", 1, 1);
        for (var reads = 0; reads < 100; reads++)
            group.World["n1"].Disk.FailNextRead();

        var storage = group.Await(group["n1"].Scrub());

        Assert.Equal(0, storage.Corruptions);
        Assert.StartsWith("The storage cannot be read", storage.Scrub!.Failure, StringComparison.Ordinal);
    });

    [Fact]
    public void With_repair_off_corruption_is_only_reported() => Run(
        9,
        1,
        group =>
        {
            group.Write("n1", 1, 3);
            Corrupt(group.World["n1"].Disk, Records, fromEnd: 2);
            group.Await(group["n1"].Scrub());

            Assert.Contains("repair is off", group.Await(group["n1"].Scrub()).Corruption, StringComparison.Ordinal);
        },
        "akka.smr.group.repair = off");

    [Fact]
    public void Quiesced_group_is_scrubbed_within_an_hour_of_the_start_and_writes_nothing() => Run(
        10,
        1,
        group =>
        {
            group.Write("n1", 1, 1);
            var before = group.AwaitStatus("n1", static status => status.IsAsleep);

            group.World.RunFor(TimeSpan.FromHours(1));

            var after = group.Await(group["n1"].Status());
            Assert.True(after is { IsAsleep: true, Storage.Scrub: { Number: 1, IsRunning: false, Bytes: > 0 } });
            Assert.Equal(before.LastLogIndex, after.LastLogIndex);
        },
        "akka.smr.group.raft.sleep-after = 5 s");

    [Fact]
    public void Standby_repairs_itself_and_its_groups_share_the_rate() => SiteWorld.Run(
        11,
        sites =>
        {
            foreach (var name in sites.Groups)
            {
                sites.Write("e1", 1, 5, padding: 50_000, name);
                sites.AwaitNotes(["w1"], Enumerable.Range(1, 5), name);
            }

            var start = sites.World.Now;
            var both = sites.Await(Task.WhenAll(sites.Groups.Select(name => sites["w1", name].Scrub())));
            Assert.InRange(both.Sum(static one => one.Scrub!.Bytes) / (sites.World.Now - start).TotalSeconds, 64 << 10, 256 << 10);

            Corrupt(sites.World["w1"].Disk, "^smr:notes:w1:[^:]+$", fromEnd: 2);
            AssertRepaired(sites.Await(sites["w1"].Scrub()), "The journal");
        },
        "akka.smr.group.scrub-rate = 256 KiB",
        SiteWorld.Notes,
        SiteWorld.Copies);

    [Fact]
    public void Witness_does_not_miss_the_data_of_an_installed_snapshot() => SimulatedWorld.Run(12, world =>
    {
        var group = new Zones.ZoneWorld(world, "a1 a2 aw", "raft.trailing-entries = 0");
        group.Write("a1");
        world["aw"].Crash();
        group.Write("a1");
        group.Write("a1");
        group.Await(group[group.Leader].TakeSnapshot());
        group.Start("aw");
        world[group.Leader == "a1" ? "a2" : "a1"].Crash();
        world.RunFor(TimeSpan.FromSeconds(5));
        group.Write(group.Leader);

        Assert.True(group.StatusOf("aw").SnapshotBytes > 0);
        Assert.Equal(0, group.Await(group["aw"].Scrub()).Corruptions);
    });

    internal static void Corrupt(SimulatedDisk disk, string id, int fromEnd = 1, bool removes = false)
    {
        var (rows, key) = new[] { disk.Journal.Rows, disk.Snapshots.Rows }
            .SelectMany(rows => rows.Keys.Where(key => Regex.IsMatch(key, id) && rows.Of(key).Count > 0).Select(key => (rows, key)))
            .Single();
        var (number, row) = rows.Of(key).ElementAt(^fromEnd);
        rows.Set(key, number, removes ? null : [.. row[..^1], (byte)~row[^1]]);
    }

    internal static void AssertRepaired(SmrStorageStatus storage, string finding)
    {
        Assert.True(storage is { Corruptions: 1, Repairs: 1, Repair: null, Corruption: null, Scrub.Failure: null }, $"{storage}");
        Assert.StartsWith(finding, storage.Scrub!.Findings[0], StringComparison.Ordinal);
    }

    internal sealed class Rows : TableStateMachine
    {
        public Rows()
        {
            var notes = Table<int, int>("notes");
            Command<Note>(note => notes[note.Number] = note.Number);
        }
    }
}
