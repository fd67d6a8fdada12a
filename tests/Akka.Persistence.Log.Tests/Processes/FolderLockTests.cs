using Akka.Persistence.Log.Events;
using Akka.Persistence.Log.FileSystem;
using Akka.Persistence.Log.Folders;
using Akka.Persistence.Log.Storage;
using Akka.Persistence.Log.Tests.Contracts;
using Xunit;

namespace Akka.Persistence.Log.Tests.Processes;

/// <summary>A folder has one owner, and a process that is refused changes nothing.</summary>
[Trait("Category", "Slow")]
public sealed class FolderLockTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [UnixTheory]
    [InlineData(true)]
    [InlineData(false)]
    [Hazard(80)]
    public async Task Second_process_is_refused_when_the_lock_file_is_ineffective(bool isDeleted)
    {
        using var first = new LogFolder(_folder.Path, JournalOptions.Default, PhysicalDisk.Instance);
        await first.Events.HighestOf("p");
        if (isDeleted)
            File.Delete(Path.Combine(_folder.Path, "lock"));

        var answer = await Program.Run(
            isDeleted ? [] : ["env", "DOTNET_SYSTEM_IO_DISABLEFILELOCKING=1"], "write", _folder.Path, "segments");

        // The folder lock rejects the second process, so the snapshots are protected too.
        Assert.StartsWith($"{_folder.Path} is in use by another process", answer, StringComparison.Ordinal);
    }

    [UnixTheory(LinuxOnly = true)]
    [InlineData("sqlite")]
    [InlineData("migrate")]
    [Hazard(80)]
    public async Task Write_ahead_log_is_not_replaced_under_a_process_that_holds_only_the_database_lock(string format)
    {
        // This is version 1.0.0 after its lock file was deleted.
        var path = Path.Combine(_folder.Path, "events.db");
        using var first = JournalFile.Open(path, true, PhysicalDisk.Instance);

        Assert.Contains("in use by another process", await Program.Run([], "write", _folder.Path, format), StringComparison.Ordinal);

        var before = new FileInfo($"{path}-wal").Length;
        first.Begin();
        first.Append([("p", new StoredEvent(1, 1, "writer", "", new StoredPayload(4, "", [1])))]);
        first.Commit();
        Assert.True(new FileInfo($"{path}-wal").Length > before, "The commit went to a file that is no longer in the folder.");
    }

    [UnixTheory]
    [InlineData("data/")]
    [InlineData("link")]
    public async Task Two_spellings_of_one_folder_share_it(string spelling)
    {
        var data = Directory.CreateDirectory(Path.Combine(_folder.Path, "data")).FullName;
        Directory.CreateSymbolicLink(Path.Combine(_folder.Path, "link"), "data");
        using var node = new Node(Configurations.Log(data));
        var folders = LogFolders.Of(node.Sys);
        var (one, other) = (folders.Open(data), folders.Open(Path.Combine(_folder.Path, spelling)));
        try
        {
            Assert.Equal(0, await one.Events.HighestOf("p"));
            Assert.Null(await other.Snapshots.Load("p", SnapshotSelectionCriteria.Latest));
        }
        finally
        {
            folders.Close(one);
            folders.Close(other);
        }
    }
}
