using Akka.Persistence.Log.Folders;
using Akka.Persistence.Log.Tests.Contracts;
using Xunit;

namespace Akka.Persistence.Log.Tests.Snapshots;

/// <summary>An acknowledged snapshot survives a failed save under the same number.</summary>
[Hazard(81)]
[Trait("Category", "Slow")]
public sealed class RepeatedSaveTests : IDisposable
{
    private static readonly SnapshotMetadata First = new("p", 5, DateTime.UnixEpoch);

    private readonly TemporaryFolder _folder = new();

    public RepeatedSaveTests()
    {
        using var node = new Node(Configurations.Log(_folder.Path));
        node.Snapshots.Tell(new SaveSnapshot(First, "state"), node.TestActor);
        node.ExpectMsg<SaveSnapshotSuccess>();
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Snapshot_survives_a_repetition_that_fails()
    {
        Directory.CreateDirectory(Path.Combine(_folder.Path, "snapshots", "unfinished"));
        using (var node = new Node(Configurations.Log(_folder.Path)))
        {
            node.Snapshots.Tell(new SaveSnapshot(First, "state"), node.TestActor);
            node.ExpectMsg<SaveSnapshotFailure>();
        }

        AssertSnapshotIsThere();
    }

    [Fact]
    public async Task Snapshot_survives_a_repetition_that_times_out()
    {
        const string timeout = "akka.persistence.snapshot-store.files.circuit-breaker.call-timeout = 100 ms";
        using (var node = new Node($"{Configurations.Log(_folder.Path)}\n{timeout}"))
        {
            var folder = LogFolders.Of(node.Sys).Open(_folder.Path);
            using var release = new ManualResetEventSlim();
            await BlockStorageThread(folder, release);

            node.Snapshots.Tell(new SaveSnapshot(new SnapshotMetadata("p", 5, First.Timestamp.AddSeconds(1)), "state"), node.TestActor);
            node.ExpectMsg<SaveSnapshotFailure>();

            release.Set();
            await folder.Snapshots.Load("other", SnapshotSelectionCriteria.Latest).ContinueWith(static _ => { }, TaskScheduler.Default);
            LogFolders.Of(node.Sys).Close(folder);
        }

        AssertSnapshotIsThere();
    }

    /// <summary>A synchronous continuation runs on the storage thread, unless the request has completed already.</summary>
    private static async Task BlockStorageThread(LogFolder folder, ManualResetEventSlim release)
    {
        for (var isBlocked = false; !isBlocked;)
        {
            var entered = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
            _ = folder.Snapshots.Load("other", SnapshotSelectionCriteria.Latest).ContinueWith(
                _ =>
                {
                    var isStorageThread = Thread.CurrentThread.Name == "akka-persistence-snapshots";
                    entered.SetResult(isStorageThread);
                    if (isStorageThread)
                        release.Wait();
                },
                CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
            isBlocked = await entered.Task;
        }
    }

    private void AssertSnapshotIsThere()
    {
        using var node = new Node(Configurations.Log(_folder.Path));
        node.Snapshots.Tell(new LoadSnapshot("p", SnapshotSelectionCriteria.Latest, long.MaxValue), node.TestActor);
        Assert.Equal("state", node.ExpectMsg<LoadSnapshotResult>().Snapshot?.Snapshot);
    }
}
