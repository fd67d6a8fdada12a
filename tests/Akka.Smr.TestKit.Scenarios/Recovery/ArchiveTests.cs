using System.Diagnostics.Metrics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Model.Health;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit.Scenarios.Deployments;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Recovery;

/// <summary>Archiving a group's log and restoring it to a time, on simulated nodes.</summary>
public sealed class ArchiveTests : IDisposable
{
    private const string Founder = "n3";

    private static readonly string[] Nodes = ["n1", "n2", "n3"];

    private readonly string _directory = Directory.CreateTempSubdirectory("akka-smr-archive-").FullName.Replace('\\', '/');
    private RecoveryWorld _group = null!;

    private string Archive => $"{_directory}/notes.archive";

    private string Schedule => $"akka.smr.group.backup {{ directory = \"{_directory}\", archive-interval = 2 s }}";

    private ArchiveFolder Folder => ArchiveFolder.At(Archive)!;

    private DateTimeOffset Now => SimulatedWorld.Epoch + _group.World.Now;

    private string Leader => _group.AwaitStatus("n1", static status => status.Leader is not null).Leader!;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void Time_between_two_commands_restores_exactly_the_first_and_the_restore_can_be_undone() => Run(() =>
    {
        _group.Await(_group["n1"].Execute<int>(new StartCall()));
        var (first, second) = (Write(1, 20), Write(21, 1));
        Wait(3);
        _group.Calls.Clear();

        Assert.Equal(Enumerable.Range(1, 20), Restored(first));
        Assert.Equal(Enumerable.Range(1, 20), _group.Events("n2", 20));
        Assert.Null(_group.Await(_group["n1"].Status()).RestoreWarning);
        Wait(5);
        Assert.Empty(_group.Calls);

        // The session of the kept command answers its retry.
        Write(20, 1);
        var later = Write(99, 1);
        Wait(3);
        Assert.Equal(Enumerable.Range(1, 21), Restored(second));
        Assert.Equal(Enumerable.Range(1, 20).Append(99), Restored(later));
    });

    [Fact]
    public void New_leader_continues_the_archive_with_entries_that_its_snapshots_cover() => Run(() =>
    {
        Block();
        var time = Write(1, 30);
        _group.Crash(Leader);
        Unblock();
        Wait(10);
        Assert.Equal(Enumerable.Range(1, 30), Restored(time));
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Clean_stop_archives_the_last_commands(bool isSimultaneous) => Run(() =>
    {
        if (!isSimultaneous)
            Stop("n3");
        var time = Write(1, 3);
        Stop(isSimultaneous ? Nodes : ["n2"]);
        Assert.Equal([1, 2, 3], Restored(time));

        void Stop(params string[] nodes) =>
            _group.World.RunUntil(Task.WhenAll(nodes.Select(node => _group.World[node].Leave())), RecoveryWorld.Long);
    });

    [Fact]
    public void Archive_that_was_deleted_during_an_upload_starts_anew_with_the_next_segment() => Run(() =>
    {
        Folder.Segments()[..^1].ForEach(segment => File.Delete(Folder.LocationOf(segment)));
        Wait(3);
        var time = Write(1, 1);
        Wait(3);
        Assert.Equal([1], Restored(time));
    });

    [Fact]
    public void Outage_of_the_storage_is_a_warning_and_the_trimmed_part_of_the_log_is_a_gap() => Run(() =>
    {
        Block();
        var trimmed = Write(1, 30);
        _group.Crash(Nodes);
        _group.Start(Nodes);
        Wait(40);
        Assert.Contains(Lags(), static lag => lag is > 39 and < 41);
        Assert.Contains("lags by", _group.Await(_group["n2"].Status()).Warning(), StringComparison.Ordinal);
        Unblock();
        Wait(5);
        var later = Write(31, 1);
        Wait(3);

        Assert.Null(_group.Await(_group["n2"].Status()).Warning());
        AssertRefused(trimmed, "in a gap of the archive");
        Assert.Equal(Enumerable.Range(1, 31), Restored(later));
    });

    [Fact]
    public void Retention_keeps_every_time_since_the_oldest_backup() => Run(
        () =>
        {
            var times = new List<DateTimeOffset>();
            for (; times.Count < 45; Wait(1))
                times.Add(Write(times.Count + 1, 1));
            var oldest = Folder.Backups()[0].Describe().TakenAt;
            var kept = times.FindIndex(time => time > oldest.AddSeconds(2));

            Assert.Single(Folder.Segments(), segment => segment.Time < oldest);
            AssertRefused(times[0], "before the start");
            Assert.Equal(Enumerable.Range(1, kept + 1), Restored(times[kept]));
            Assert.Equal(Enumerable.Range(1, 37), Restored(times[36]));
        },
        "backup { interval = 10 s, keep = 2 }");

    [Fact]
    public void Missing_or_corrupt_segment_is_an_error_and_the_archive_starts_anew() => Run(
        () =>
        {
            Wait(60);
            var early = Write(1, 3);
            Wait(5);
            var time = Write(4, 1);
            Wait(3);
            var file = RestorePoint.Find(Archive, early).Location;
            var last = RestorePoint.Find(Archive, time).Location;
            Assert.NotEmpty(Replay());

            var bytes = File.ReadAllBytes(file);
            bytes[70] ^= 1;
            File.WriteAllBytes(file, bytes);
            Assert.Contains(file, Assert.Throws<InvalidDataException>(Replay).Message, StringComparison.Ordinal);
            File.Delete(file);
            Assert.Contains("has a gap", Assert.Throws<InvalidDataException>(Replay).Message, StringComparison.Ordinal);

            var healed = Wait(70);
            Wait(3);
            AssertRefused(time, "in a gap");
            Assert.Equal([1, 2, 3, 4], Restored(healed));

            List<Raft.Log.Entry> Replay() => [.. RestorePoint.Find(last, time: null).Read("notes").Entries()];
        },
        "raft.heartbeat-interval = 300 ms");

    [Fact]
    public void Time_that_the_clock_has_passed_twice_is_refused() => Run(() =>
    {
        var time = Write(1, 1);
        Wait(4);
        Array.ForEach(Nodes, node => _group.World[node].Clock.Jump(TimeSpan.FromSeconds(-9)));
        Wait(12);
        AssertRefused(time, "passed it twice");
    });

    [Fact]
    public void Time_at_which_two_groups_have_archived_is_refused()
    {
        Run(() => Wait(6));
        File.Delete($"{_directory}/notes.founded");
        Run(() => AssertRefused(Wait(4).AddSeconds(-3), "several histories"), seed: 2);
    }

    [Theory]
    [InlineData("restore-at = \"2030-01-01T00:00:00Z\"", "after the end of the archive. Set restore-at to a time from 2026-")]
    [InlineData("restore-at = 0", "restore-at must be a time")]
    [InlineData("restore-from = some.backup", "only from an archive")]
    [InlineData("restore-from = \"\"", "has no effect without restore-from")]
    public void Setting_that_names_no_archived_state_founds_no_group(string setting, string error) => Run(() =>
    {
        Restore(Now.AddSeconds(-2), setting, Nodes);
        Assert.Contains(error, _group.AwaitStatus(Founder, static status => status.Fault is not null).Fault, StringComparison.Ordinal);
    });

    [Fact]
    public void Members_with_different_times_found_no_group() => Run(() =>
    {
        Restore(Now.AddSeconds(-2), "restore-at = \"2030-01-01 02:00:00+02:00\"", ["n1"]);
        var status = _group.AwaitStatus(Founder, static status => status.Fault is not null);
        Assert.Contains("n1 has restore-at = 2030-01-01T00:00:00Z", status.Fault, StringComparison.Ordinal);
    });

    [Fact]
    public void Failed_command_in_a_long_replay_rolls_back_to_an_intermediate_snapshot() => SimulatedWorld.Run(1, world =>
    {
        var config = $"{Schedule}\nakka.smr.group {{ rollback-checkpoint-bytes = 0, raft.snapshot-after-bytes = 1 MiB }}";
        var group = new SimulatedGroup(world, "notes", Props.Create<Tally>(), ["n1"], config);
        group.Start();
        world.RunFor(TimeSpan.FromSeconds(10));
        for (var number = 1; number <= 80; number++)
            Add(number == 78 ? -1000 : 1);
        var time = SimulatedWorld.Epoch + world.Now;
        world.RunFor(TimeSpan.FromSeconds(3));

        RestoreAlone(world, "notes", time);
        Tally.Runs = 0;
        group.Start();
        world.RunFor(TimeSpan.FromSeconds(10));
        Assert.Equal(79, Add(0));
        Assert.InRange(Tally.Runs, 81, 100);

        int Add(int number) => world.RunUntil(
            Smr.Get(world["n1"].System).Client("notes").Execute<int>(new Note(number, new string('x', 60_000))), RecoveryWorld.Long).Value;
    });

    [Fact]
    public void Time_after_accepted_results_is_restored_with_the_changed_code() => SimulatedWorld.Run(1, world =>
    {
        var wallets = Deployment.Funded(world, Schedule, members: 1);
        world.RunFor(TimeSpan.FromSeconds(5));
        wallets.Redeploy(Wallet.Strict, "n1");
        wallets.AwaitDiverged("n1");
        Assert.True(wallets.Await(wallets.Client("n1").AcceptChangedResults(wallets.Member("n1"))).IsDone);
        world.RunFor(TimeSpan.FromSeconds(12));

        RestoreAlone(world, "wallet", (SimulatedWorld.Epoch + world.Now).AddSeconds(-3));
        wallets.Group.Start("n1", Wallet.Strict);
        Assert.Equal(121, wallets.TopUp("n1", 1));
    });

    [Theory]
    [InlineData("restore-at = \"2026-12-26T14:30:00\"", "time with its offset")]
    [InlineData("backup.archive-interval = 10 s", "needs backup.directory")]
    public void Invalid_setting_is_refused(string setting, string error) => Assert.Contains(
        error,
        Assert.Throws<ConfigurationException>(() => GroupSettingsValidator.Check(GroupSettings.Create("g", $"akka.smr.group.{setting}")))
            .Message,
        StringComparison.Ordinal);

    private static List<double> Lags()
    {
        var lags = new List<double>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = static (instrument, own) =>
        {
            if (instrument.Name == "smr.archive.lag")
                own.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>((_, value, _, _) => lags.Add(value));
        listener.Start();
        listener.RecordObservableInstruments();
        return lags;
    }

    private void Run(Action script, string more = "", ulong seed = 1) => RecoveryWorld.Run(
        seed, Nodes.Length,
        group =>
        {
            _group = group;
            Wait(10);
            script();
        },
        $$"""
        {{Schedule}}
        akka.smr.group.raft { snapshot-after-entries = 10, trailing-entries = 0 }
        akka.smr.groups.notes { {{more}} }
        """);

    private DateTimeOffset Wait(double seconds)
    {
        _group.World.RunFor(TimeSpan.FromSeconds(seconds));
        return Now;
    }

    /// <summary>Returns a time after these commands, and before the next.</summary>
    private DateTimeOffset Write(int from, int count)
    {
        _group.Write("n1", from, count);
        return Wait(0.002).AddMilliseconds(-1);
    }

    private void Block()
    {
        Directory.Move(Archive, $"{Archive}.away");
        File.WriteAllText(Archive, "");
    }

    private void Unblock()
    {
        File.Delete(Archive);
        Directory.Move($"{Archive}.away", Archive);
    }

    private void AssertRefused(DateTimeOffset time, string error) =>
        Assert.Contains(error, Assert.Throws<InvalidDataException>(() => RestorePoint.Find(Archive, time)).Message);

    private int[] Restored(DateTimeOffset time)
    {
        Restore(time, "", []);
        Assert.Null(_group.AwaitStatus(Founder, static status => status.IsHealthy || status.Fault is not null).Fault);
        return _group.Read("n1");
    }

    private void Restore(DateTimeOffset time, string setting, string[] withSetting)
    {
        _group.Wipe(Nodes);
        foreach (var node in Nodes)
        {
            _group.World[node].Reconfigure($"akka.smr.groups.notes {{ restore-from = \"{Archive}\", restore-at = \"{time:O}\" }}");
            if (withSetting.Contains(node))
                _group.World[node].Reconfigure($"akka.smr.groups.notes.{setting}");
        }

        _group.Start(Nodes);
    }

    private void RestoreAlone(SimulatedWorld world, string group, DateTimeOffset time)
    {
        world["n1"].Crash();
        world["n1"].Disk.Wipe();
        world["n1"].Reconfigure($"akka.smr.group {{ restore-from = \"{_directory}/{group}.archive\", restore-at = \"{time:O}\" }}");
    }

    /// <summary>A mutable sum, whose handler throws after it has made the sum negative.</summary>
    private sealed class Tally : StateMachineActor
    {
        private int _sum;

        public Tally()
        {
            Command<Note>(note =>
            {
                Runs++;
                return (_sum += note.Number) >= 0 ? _sum : throw new InvalidOperationException("The sum is negative.");
            });
            Snapshot(() => _sum, saved => _sum = saved);
        }

        public static int Runs { get; set; }
    }
}
