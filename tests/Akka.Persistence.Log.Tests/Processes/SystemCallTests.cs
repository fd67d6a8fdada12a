using Akka.Persistence.Log.FileSystem;
using Akka.Persistence.Log.Folders;
using Akka.Persistence.Log.Tests.Workloads;
using Xunit;

namespace Akka.Persistence.Log.Tests.Processes;

/// <summary>Real system calls fail in a child process that writes one event and one snapshot.</summary>
[Trait("Category", "Slow")]
public sealed class SystemCallTests : IDisposable
{
    private const string SnapshotsOfP = "snapshots/p-148de9c5a7a44d19e56cd9ae1a554bf6";
    private const string FirstSegment = "events-0000000001.segment";

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [StraceTheory]
    [InlineData("snapshots/unfinished", "EIO", "Input/output error")]
    [InlineData("snapshots/unfinished", "ENOSPC", "No space left")]
    [InlineData(SnapshotsOfP, "EIO", "Input/output error")]
    [Hazard(79)]
    public async Task Snapshot_is_not_acknowledged_when_a_flush_fails(string path, string error, string cause)
    {
        var answer = await WriteWhileFailing("fsync", path, error);
        Assert.Contains($"Cannot flush {Path.Combine(_folder.Path, path)} to the disk: {cause}", answer, StringComparison.Ordinal);
    }

    [StraceTheory]
    [InlineData("events.db-wal.copy")]
    [Hazard(79)]
    public async Task Write_ahead_log_is_not_replaced_by_a_copy_that_failed_to_flush(string path)
    {
        // The child exits without closing the journal, so it leaves a write-ahead log.
        Assert.Equal("written", await Program.Run([], "write", _folder.Path, "sqlite"));

        Assert.Contains("Cannot flush", await WriteWhileFailing("fsync", path, "EIO"), StringComparison.Ordinal);

        using var folder = new LogFolder(_folder.Path, Formats.Sqlite, PhysicalDisk.Instance);
        Assert.Equal(1, await folder.Events.HighestOf("p"));

        // Leaves the journal's thread, for which disposal waits.
        await Task.Yield();
    }

    // The first flush of a segment is that of its header, and the second is that of the event.
    [StraceTheory]
    [InlineData("fdatasync", FirstSegment, "EIO:when=2", "Cannot flush")]
    [InlineData("fdatasync", FirstSegment, "ENOSPC:when=1", "No space left")]
    [InlineData("pwrite64", FirstSegment, "ENOSPC", "No space left")]
    [InlineData("fsync", "events.unfinished", "EIO", "Cannot flush")]
    [InlineData("fdatasync", FirstSegment, "EINTR:when=2", "written")]
    [Hazard(79)]
    public async Task Event_in_a_segment_is_acknowledged_only_if_its_system_calls_succeed(
        string call, string path, string error, string answer)
    {
        Assert.Contains(answer, await WriteWhileFailing(call, path, error), StringComparison.Ordinal);
        Assert.Equal("written", await Program.Run([], "write", _folder.Path, "segments"));
    }

    [StraceTheory]
    [InlineData(SnapshotsOfP, "EINVAL")]
    [InlineData("snapshots/unfinished", "EINTR:when=1")]
    public async Task Unsupported_folder_flush_and_interrupted_flush_are_not_failures(string path, string error) =>
        Assert.Equal("written", await WriteWhileFailing("fsync", path, error));

    [StraceTheory]
    [InlineData("EROFS", "Read-only file system")]
    [InlineData("ENOSPC", "No space left")]
    public async Task Read_only_or_full_disk_is_named_as_the_cause(string error, string cause)
    {
        var answer = await WriteWhileFailing("openat", "lock", error);
        Assert.Contains(cause, answer, StringComparison.Ordinal);
        Assert.DoesNotContain("in use", answer, StringComparison.Ordinal);
    }

    private async Task<string> WriteWhileFailing(string call, string path, string error)
    {
        var trace = Path.Combine(_folder.Path, "trace");
        string[] strace =
        [
            "strace", "-f", "-qq", "--seccomp-bpf", "-o", trace, "-P", Path.Combine(_folder.Path, path),
            "-e", $"trace={call}", "-e", $"inject={call}:error={error}",
        ];
        var answer = await Program.Run(strace, "write", _folder.Path, "segments");
        Assert.Contains("(INJECTED)", await File.ReadAllTextAsync(trace), StringComparison.Ordinal);
        return answer;
    }
}
