using Akka.Actor;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.TestKit.Scenarios.Clones;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Clones.CloneWorld;

namespace Akka.Smr.TestKit.Scenarios.Recovery;

/// <summary>The archive of a cluster whose nodes always run the group "notes", and at times also "shop".</summary>
public sealed class ChangingGroupsArchiveTests : IDisposable
{
    private const string Shop = "shop";

    private readonly string _directory = Directory.CreateTempSubdirectory("akka-smr-archive-").FullName.Replace('\\', '/');
    private CloneWorld _cluster = null!;
    private int _notes = 3;

    private string Archive => $"{_directory}/_cluster.archive";

    private ArchiveFolder Folder => ArchiveFolder.At(Archive)!;

    private DateTimeOffset Now => SimulatedWorld.Epoch + _cluster.World.Now;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void Every_time_is_restorable_while_a_group_is_added_and_removed_again() => RunArchived(() =>
    {
        var start = Now;
        StartShop(Production);
        var added = Work(9);
        Assert.True(_cluster.Await(ShopClient().Execute<int>(new Note(7))).IsDone);
        RestartWithoutShop("p3");
        var mixed = Work(9);
        Work(4);
        RestartWithoutShop("p2");
        Work(9);
        RestartWithoutShop("p1");
        var end = Work(6);
        Work(4);

        AssertRestorable(start, end, "notes");
        AssertRestorable(added, mixed, Shop);

        _cluster.Kill(Production);
        foreach (var node in Production.Select(machine => _cluster.World[machine]))
        {
            node.Disk.Wipe();
            node.Reconfigure($"akka.smr.group {{ restore-from = \"{Archive}\", restore-at = \"{mixed:O}\" }}");
        }

        _cluster.Start(Production, Production);
        StartShop(Production);
        Assert.Equal([7], _cluster.Until(() => ShopClient().Query<int[]>(new GetNotes()), static result => result.IsDone).Value!);
    });

    [Fact]
    public void Nodes_without_a_removed_group_archive_the_rest_before_it_loses_its_majority() => RunArchived(() =>
    {
        StartShop(Production);
        Work(9);
        Directory.Delete(Archive, recursive: true);
        var start = Work(6);
        RestartWithoutShop("p3");
        Work(4);
        RestartWithoutShop("p2");
        var end = Work(9);
        Work(4);

        AssertRestorable(start, end, "notes");
    });

    [Fact]
    public void Times_stay_restorable_if_restarted_nodes_archive_before_they_have_started_all_groups() => RunArchived(() =>
    {
        StartShop(Production);
        var (from, to) = (Work(9), Work(6));
        Work(4);
        _cluster.Kill(Production);
        var before = Folder.Segments();

        _cluster.Start(Production, Production);
        Work(9);
        Assert.Contains(Folder.Segments().Except(before), segment => Folder.ManifestOf(segment)!.Groups.Count == 1);
        StartShop(Production);
        var (resumed, end) = (Work(9), Work(3));
        Work(4);

        AssertRestorable(from, to, Shop);
        AssertRestorable(resumed, end, Shop);
    });

    [Fact]
    public void Retention_keeps_the_times_since_the_oldest_backup_if_a_group_is_removed_and_added_again() => RunArchived(
        () =>
        {
            StartShop(Production);
            Work(45);
            Array.ForEach(Production, RestartWithoutShop);
            Work(45);
            StartShop(Production);
            var added = Work(9);
            for (var checks = 0; checks < 6; checks++)
            {
                var end = Work(4);
                Work(4);
                var kept = Folder.Backups()[^2].Describe().TakenAt.AddSeconds(4);
                AssertRestorable(kept, end, "notes");
                AssertRestorable(kept > added ? kept : added, end, Shop);
            }

            Assert.Equal(2, Folder.Backups().Count);
            Assert.Single(ArchiveHistory.AllIn(Folder));
        },
        "interval = 20 s, keep = 2");

    [Fact]
    public void Time_at_which_a_clone_with_another_group_has_archived_is_ambiguous() => RunArchived(() =>
    {
        _cluster.World.Network.Across(Production, Staging).Partition();
        _cluster.Clone(Staging);
        _cluster.Start(Staging, Staging);
        StartShop(Staging);
        var time = Work(15);
        Work(4);

        var refused = Assert.Throws<InvalidDataException>(() => RestorePoint.Find(Archive, time));
        Assert.Contains("several histories", refused.Message, StringComparison.Ordinal);
    });

    [Fact]
    public void Scheduled_backup_that_leaves_out_a_group_with_data_logs_a_warning() => Run(
        1,
        cluster =>
        {
            List<string> lines = [];
            _cluster = cluster;
            cluster.World.Trace.Logged = (_, line) => lines.Add(line);
            StartShop(Production);
            Work(6);
            RestartWithoutShop("p3");
            cluster.Kill("p2");
            cluster.World.RunFor(TimeSpan.FromSeconds(40));

            Assert.Equal([Shop], Folder.Backups()[^1].Describe().Omitted);
            Assert.Contains(lines, static line => line.Contains("leaves out shop", StringComparison.Ordinal));
        },
        $"akka.loglevel = WARNING, akka.smr.backup {{ directory = \"{_directory}\", interval = 20 s }}");

    private SmrClient ShopClient() => Smr.Get(_cluster.World["p1"].System).Client(Shop);

    private void StartShop(string[] machines)
    {
        foreach (var system in machines.Select(machine => _cluster.World[machine].System))
        {
            var members = machines.Select(static machine => new MemberAddress($"n{machine[1]}", AddressOf(machine)));
            var settings = GroupSettings.Create(Shop, system.Settings.Config) with { Members = [.. members] };
            Smr.Get(system).Start(settings, Props.Create<Notebook>());
        }
    }

    private void RestartWithoutShop(string machine)
    {
        _cluster.World.RunUntil(_cluster.World[machine].Leave(), RecoveryWorld.Long);
        _cluster.Start(Production, machine);
        _cluster.AwaitStatus(machine, static status => status is { IsHealthy: true, Leader: not null });
    }

    /// <summary>Writes one note a second, and returns the time at the end.</summary>
    private DateTimeOffset Work(int seconds)
    {
        for (; seconds > 0; seconds--)
        {
            _cluster.Write("p1", ++_notes);
            _cluster.World.RunFor(TimeSpan.FromSeconds(1));
        }

        return Now;
    }

    private void AssertRestorable(DateTimeOffset from, DateTimeOffset to, string group)
    {
        for (var time = from; time <= to; time = time.AddSeconds(0.9))
        {
            var point = RestorePoint.Find(Archive, time);
            var backup = point.Read(group);
            Assert.InRange((time - point.Time!.Value).TotalSeconds, 0, 6);
            Assert.Equal(backup.Header.Last.Value - backup.Header.Snapshot.Id.Index.Value, backup.Entries().LongCount());
        }
    }

    private void RunArchived(Action script, string more = "interval = 1 h") => Run(
        1,
        cluster =>
        {
            _cluster = cluster;
            Work(6);
            script();
        },
        $"akka.smr.backup {{ directory = \"{_directory}\", archive-interval = 3 s, {more} }}");
}
