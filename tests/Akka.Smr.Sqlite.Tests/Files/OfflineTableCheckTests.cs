using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Storage.Tables;
using Xunit;

namespace Akka.Smr.Sqlite.Tests.Files;

public sealed class OfflineTableCheckTests
{
    [Fact]
    public void Absent_outdated_and_incomplete_files_are_told_from_an_intact_one()
    {
        using var folder = new TemporaryFolder();
        var (settings, group, owner) = (new GroupSettings { Name = "till" }, new GroupId(Guid.NewGuid(), 1), new StorageId(1));
        Assert.False(Check(minIndex: 5));

        var changes = new TableLayer();
        changes.Apply(TableRow.Create(KeySpace.Rows, [7], [8], 5, 1));
        Change(files => files.Write(new TableCheckpoint(0, new EntryId(new LogIndex(5), new Term(1)), changes, [9]) { IsFirst = true }));
        Assert.True(Check(minIndex: 5));
        Assert.Contains("needs entry 6", Assert.Throws<InvalidDataException>(() => Check(minIndex: 6)).Message, StringComparison.Ordinal);

        Change(static files => files.File.Write(static rows => rows.Remove(KeySpace.Rows, KeyRange.All)));
        Assert.Contains("do not match", Assert.Throws<InvalidDataException>(() => Check(minIndex: 5)).Message, StringComparison.Ordinal);

        bool Check(long minIndex) => OfflineTableCheck.TryRun(folder.Path, settings, group, owner, minIndex);

        void Change(Action<TableFiles> change)
        {
            using var files = new TableFiles(new SqliteTableStorage(folder.Path), settings, group, owner);
            files.Open(minIndex: 0);
            change(files);
        }
    }
}
