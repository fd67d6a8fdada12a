using Akka.Persistence.Log.FileSystem;
using Akka.Persistence.Log.Tests.Contracts;
using Xunit;

namespace Akka.Persistence.Log.Tests.Snapshots;

/// <summary>A snapshot that cannot be read does not count as absent. A link to itself makes every call fail, even for root.</summary>
[Hazard(102)]
public sealed class UnreadableSnapshotTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [UnixTheory]
    [InlineData(true, 0)]
    [InlineData(true, 5)]
    [InlineData(false, 0)]
    public void Load_fails_if_the_folder_is_unreadable_or_a_link_to_nothing(bool isLoop, long lowest)
    {
        using var node = new Node(Configurations.Log(_folder.Path));
        node.Snapshots.Tell(new SaveSnapshot(new SnapshotMetadata("p", 5, DateTime.UnixEpoch), "state"), node.TestActor);
        node.ExpectMsg<SaveSnapshotSuccess>();
        var folder = Directory.GetDirectories(Path.Combine(_folder.Path, "snapshots")).Single();
        Directory.Delete(folder, recursive: true);
        File.CreateSymbolicLink(folder, isLoop ? folder : Path.Combine(_folder.Path, "unmounted"));

        node.Snapshots.Tell(new LoadSnapshot("p", new SnapshotSelectionCriteria(5, DateTime.MaxValue, lowest), 5), node.TestActor);

        Assert.IsAssignableFrom<IOException>(node.ExpectMsg<LoadSnapshotFailed>().Cause.GetBaseException());
    }

    [UnixTheory]
    [InlineData("events.manifest")]
    public void Unreadable_file_is_not_empty_but_a_missing_one_is(string name)
    {
        var loop = Path.Combine(_folder.Path, "loop");
        Assert.True(PhysicalDisk.Instance.IsEmpty(Path.Combine(loop, name)));

        File.CreateSymbolicLink(loop, loop);

        Assert.Throws<IOException>(() => PhysicalDisk.Instance.IsEmpty(Path.Combine(loop, name)));
    }
}
