using Akka.Persistence.Log.Folders;
using Akka.Persistence.Log.Snapshots;
using Akka.Persistence.Log.Storage;
using Akka.Persistence.Log.Tests.Disks;
using Xunit;

namespace Akka.Persistence.Log.Tests.Snapshots;

public sealed class SnapshotReserveTests
{
    [Fact]
    public async Task Small_snapshots_replace_each_other_while_another_program_takes_every_free_byte()
    {
        var disk = new SimulatedDisk();
        using var folder = new LogFolder(disk.Folder, JournalOptions.Default, disk);

        // A simulated write is never partial, so the files have the size by which the reserve grows.
        var small = (64 << 10) - Mark(1, bytes: 0).Head().Length;
        await Save(1, small);

        // Together, these are larger than the reserve.
        for (var number = 2; number <= 20; number++)
        {
            disk.Space = disk.UsedBytes;
            await Save(number, small);
            await folder.Snapshots.Delete("mark", new SnapshotSelectionCriteria(number - 1));
        }

        await Assert.ThrowsAnyAsync<IOException>(() => Save(21, bytes: 200_000));
        Assert.Equal(20, (await folder.Snapshots.Load("mark", SnapshotSelectionCriteria.Latest))!.SequenceNr);

        // Leaves the thread of the snapshots, for which disposal waits.
        await Task.Yield();

        Task<bool> Save(long number, int bytes) => folder.Snapshots.Save(Mark(number, bytes));

        static StoredSnapshot Mark(long number, int bytes) => new("mark", number, 1, new StoredPayload(4, "", new byte[bytes]));
    }
}
