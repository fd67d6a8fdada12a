using Akka.Smr.Raft.Log;
using Akka.Smr.Storage.Scrubbing;
using Akka.Smr.Storage.Tables;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Disks;

public sealed class VanishedRowTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Scrub_tells_a_vanished_row_from_the_changes_of_concurrent_checkpoints(bool vanishes)
    {
        using var files = new TableFiles(new MemoryTableStorage(), new GroupSettings { Name = "rows" }, default, default);
        var (check, index) = (new TableCheck(files), 0);
        Checkpoint(everyNthKey: 1);
        if (vanishes)
            files.File.Write(static file => file.Apply(KeySpace.Rows, TableRow.Removal([101])));

        var step = check.ReadNext(new ScrubNext(IsFirst: true));
        for (; step.Progress is not null; step = check.ReadNext(new ScrubNext(IsFirst: false)))
            Checkpoint(everyNthKey: index + 1);

        Assert.True(index > 3);
        Assert.Equal(vanishes, step.Defect is not null);

        void Checkpoint(int everyNthKey)
        {
            var changes = new TableLayer();
            changes.Remove(new KeyRange([(byte)(++index * 10)], [(byte)(index * 14)]));
            for (var key = 0; key < 200; key += everyNthKey)
                changes.Apply(TableRow.Create(KeySpace.Rows, [(byte)key], new byte[8000], index));
            files.Write(new TableCheckpoint(0, new EntryId(new LogIndex(index), new Term(1)), changes, [1]) { IsFirst = index == 1 });
        }
    }
}
