using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.TestKit.Tests.Clusters;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Recovery;

/// <summary>Backs up a simulated group while it keeps working, and restores it.</summary>
public sealed class BackupTests : IDisposable
{
    private const string Trimming = "feed.max-bytes = 256 KiB, raft.trailing-entries = 0, snapshot-chunk-bytes = 16 KiB";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-smr-backup-");

    private string BackupPath => Path.Combine(_folder.FullName, "paper.backup").Replace('\\', '/');

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void Slow_backup_keeps_its_snapshot_log_and_events_while_the_group_replaces_them() => SimulatedWorld.Run(1, world =>
    {
        var paper = new BackupWorld(world, Trimming);
        paper.Print(40);
        paper.TakeSnapshot("n2");
        paper.Print(1);
        using var stream = new GatedStream();
        var progress = new Reports();

        var backup = paper["n2"].Backup(stream, new BackupOptions { Progress = progress });
        world.RunUntil(() => stream.IsWaiting, BackupWorld.Long);
        paper.Print(100);
        paper.TakeSnapshot("n2");
        Assert.Throws<SmrEventsGoneException>(() => paper.EventsAfter("n2", 40));
        stream.Open();
        var info = paper.Await(backup);

        File.WriteAllBytes(BackupPath, stream.ToArray());
        var group = Assert.Single(SmrBackups.Verify(BackupPath).Groups);
        Assert.Equal(info.Groups[0], group);
        Assert.Equal((BackupWorld.Name, true, 41), (group.Group, group.IsConfirmed, group.LastEvent));
        Assert.True(group.SnapshotBytes > 0 && group.LogBytes > 0 && info.FileBytes < group.EventBytes / 10);
        Assert.Equal([1, 2, 3], BackupFile.Open(BackupPath, "").EventChunks().Select(filled => filled.Chunk.Number));
        Assert.Equal(new BackupProgress(BackupWorld.Name, group.TotalBytes, group.TotalBytes), progress[^1]);
        Assert.All(progress, report => Assert.InRange(report.TotalBytes, group.TotalBytes * 99 / 100, group.TotalBytes));
    });

    [Fact]
    public void Data_of_a_caller_that_has_gone_silent_is_released() => SimulatedWorld.Run(2, world =>
    {
        var paper = new BackupWorld(world, $"{Trimming}, backup.pin-timeout = 20 s");
        paper.Print(40);
        paper.TakeSnapshot("n1");
        var piece = paper.Step(BackupStep.Read, paper.Step(BackupStep.Read).Value).Value!;
        paper.Print(100);
        paper.TakeSnapshot("n1");
        var (snapshots, chunks) = (Stored("-snap-"), StoredChunks.On(world["n1"]).Count);

        world.RunFor(TimeSpan.FromSeconds(21));

        Assert.InRange(Stored("-snap-"), 1, snapshots - 1);
        Assert.InRange(StoredChunks.On(world["n1"]).Count, 1, chunks - 3);
        Assert.Contains("backup.pin-timeout", paper.Step(BackupStep.Read, piece).Detail, StringComparison.Ordinal);

        int Stored(string kind) =>
            world["n1"].Disk.Snapshots.Rows.Keys.Where(id => id.Contains(kind, StringComparison.Ordinal))
                .Sum(id => world["n1"].Disk.Snapshots.Rows.Of(id).Count);
    });

    [Fact]
    public void Pause_holds_commands_back_ends_by_itself_and_then_allows_no_cut() => SimulatedWorld.Run(3, world =>
    {
        var paper = new BackupWorld(world);
        paper.Print(1);
        var leader = paper.Step(BackupStep.Prepare).Value!;
        var paused = paper.Step(BackupStep.Pause, leader).Value!;

        var command = paper["n2"].Execute<int>(new Print(1, 1));
        world.RunFor(TimeSpan.FromSeconds(1.5));
        Assert.False(command.IsCompleted);
        Assert.Equal(1, paper.Await(paper["n3"].Query<int>(new CountPrinted())).Value);
        Assert.Equal(2, paper.Await(command).Value);

        // A late duplicate starts another pause, which must not be mistaken for the first.
        Assert.True(paper.Step(BackupStep.Pause, leader).IsDone);
        Assert.Contains("backup.max-pause", paper.Step(BackupStep.Cut, paused).Detail, StringComparison.Ordinal);
    });

    [Fact]
    public void Paused_leader_that_is_cut_off_allows_no_cut() => SimulatedWorld.Run(4, world =>
    {
        var paper = new BackupWorld(world, "backup.max-pause = 1 m");
        Assert.True(paper.Await(paper["n1"].TransferLeadership("n1")).IsDone);
        var paused = paper.Step(BackupStep.Pause, paper.Step(BackupStep.Prepare).Value).Value!;

        world.Network.Around("n1").Partition();

        Assert.False(paper.Step(BackupStep.Cut, paused).IsDone);
    });

    [Fact]
    public void Backup_without_a_leader_is_refused_on_request_and_is_otherwise_unconfirmed() => SimulatedWorld.Run(5, world =>
    {
        var paper = new BackupWorld(world);
        paper.Print(20);
        world.RunFor(TimeSpan.FromSeconds(1));
        world["n2"].Kill();
        world["n3"].Kill();

        Assert.Throws<SmrRejectedException>(() => paper.Await(paper["n1"].Backup(BackupPath, new BackupOptions { RequireLeader = true })));
        Assert.Empty(_folder.GetFiles());
        var group = paper.Await(paper["n1"].Backup(BackupPath, new BackupOptions())).Groups[0];
        Assert.Equal((false, 1), (group.IsConfirmed, BackupFile.Open(BackupPath, "").EventChunkNumbers.Last));
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Readers_resume_after_a_restore_unless_they_are_ahead_of_the_backup(bool withoutEvents)
    {
        SimulatedWorld.Run(6, world =>
        {
            var old = new BackupWorld(world);
            old.Print(40);
            old.TakeSnapshot("n1");
            old.Print(2);
            old.Await(old["n1"].Backup(BackupPath, new BackupOptions { WithoutEvents = withoutEvents }));
        });

        SimulatedWorld.Run(7, world =>
        {
            var paper = new BackupWorld(world, $"restore-from = \"{BackupPath}\", feed.max-events = 1000");
            Assert.Empty(paper.EventsAfter("n2", 42));
            paper.Print(20);

            var later = paper.EventsAfter("n2", 42);
            Assert.True(later.Count == 20 && later[0] > 1L << 32);
            var ahead = Assert.Throws<SmrInvalidPositionException>(() => paper.EventsAfter("n2", 43));
            Assert.Contains("restored to event 42", ahead.Message, StringComparison.Ordinal);
            Assert.Equal(SmrOutcome.Failed, paper.Await(paper["n1"].CommitEvents("ahead", 43)).Outcome);
            if (withoutEvents)
            {
                Assert.Throws<SmrEventsGoneException>(() => paper.EventsAfter("n2", 0));
                return;
            }

            Assert.All(paper.Group.Members, node =>
                Assert.Equal([.. Enumerable.Range(1, 42).Select(number => (long)number), .. later], paper.EventsAfter(node, 0)));
        });
    }

    private sealed class Reports : List<BackupProgress>, IProgress<BackupProgress>
    {
        public void Report(BackupProgress value) => Add(value);
    }

    /// <summary>Completes no write until it is opened, like a slow download.</summary>
    private sealed class GatedStream : MemoryStream
    {
        private readonly TaskCompletionSource _gate = new();

        public bool IsWaiting { get; private set; }

        public void Open() => _gate.SetResult();

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            IsWaiting = true;
            Write(buffer.Span);
            return new ValueTask(_gate.Task);
        }
    }
}
