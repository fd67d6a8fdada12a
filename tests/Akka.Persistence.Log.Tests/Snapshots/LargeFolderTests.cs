using Akka.Persistence.Log.Snapshots;
using Akka.Persistence.Log.Storage;
using Akka.Persistence.Log.Tests.Disks;
using Xunit;

namespace Akka.Persistence.Log.Tests.Snapshots;

/// <summary>A feed keeps thousands of snapshots under one persistence id, and loads them by range.</summary>
public sealed class LargeFolderTests : IDisposable
{
    private const string Id = "feed";

    private readonly SimulatedDisk _disk = new() { Fault = Fault.Error };
    private readonly SnapshotFolder _folder;

    public LargeFolderTests() => _folder = new SnapshotFolder(_disk.PathOf("snapshots"), _disk, static () => { });

    public void Dispose() => _folder.Stop(TimeSpan.FromSeconds(30));

    [Fact]
    public async Task Large_folder_is_listed_once_for_all_loads_and_deletions()
    {
        await Fill(60);

        for (var round = 1; round <= 20; round++)
        {
            await Save(600 + round);
            await _folder.Delete(Id, new SnapshotSelectionCriteria(10 * round));
            Assert.Null(await HighestUpTo((10 * round) + 5));
            Assert.Equal(300, await HighestUpTo(305));
            Assert.Equal(600 + round, await HighestUpTo(long.MaxValue));
        }

        Assert.Equal(1, _disk.Listings);
        await _folder.Delete(Id, SnapshotSelectionCriteria.Latest);
        Assert.Null(await HighestUpTo(long.MaxValue));
    }

    [Fact]
    public async Task Load_by_range_agrees_with_the_disk_after_a_save_has_failed_at_any_step()
    {
        await Fill(40);

        for (var (step, isSaved) = (1, false); !isSaved; step++)
        {
            var (number, before) = (1000L + step, await HighestUpTo(long.MaxValue));
            _disk.FaultAt = _disk.Steps + step;
            isSaved = await Record.ExceptionAsync(() => Save(number)) is null;
            _disk.FaultAt = 0;

            var exact = await _folder.Load(Id, new SnapshotSelectionCriteria(number, DateTime.MaxValue, number));
            Assert.Equal(exact?.SequenceNr ?? before, await HighestUpTo(long.MaxValue));
        }
    }

    private async Task Fill(int count)
    {
        for (var number = 1; number <= count; number++)
            await Save(10 * number);
    }

    private Task<bool> Save(long number) => _folder.Save(new StoredSnapshot(Id, number, 1, new StoredPayload(4, "", [1])));

    private async Task<long?> HighestUpTo(long number) => (await _folder.Load(Id, new SnapshotSelectionCriteria(number)))?.SequenceNr;
}
