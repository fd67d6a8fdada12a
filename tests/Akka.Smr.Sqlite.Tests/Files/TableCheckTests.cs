using Akka.Smr.Raft.Log;
using Akka.Smr.Storage.Scrubbing;
using Akka.Smr.Storage.Tables;
using Xunit;

namespace Akka.Smr.Sqlite.Tests.Files;

public sealed class TableCheckTests
{
    [Theory]
    [InlineData("byte")]
    [InlineData("sector")]
    [InlineData("end")]
    public void Scrub_finds_corruption_in_an_open_file_that_it_has_read_before(string fault)
    {
        using var folder = new TemporaryFolder();
        var storage = new SqliteTableStorage(folder.Path);
        using var files = new TableFiles(storage, new GroupSettings { Name = "rows" }, default, default);
        var value = Enumerable.Repeat((byte)'v', 300).ToArray();
        var rows = Enumerable.Range(0, 2000).Select(n => new TableChange(TableRow.Create(KeySpace.Rows, [(byte)(n >> 8), (byte)n], value)));
        using (var file = storage.Open(files.Name, 1 << 20))
            file.Write(writer => Checkpoints.Write(writer, rows, new EntryId(new LogIndex(1), new Term(1)), root: [1], keptLists: 0));
        Assert.NotNull(files.Open(minIndex: 1));
        var check = new TableCheck(files);
        Assert.True(Scrub(check) is [_, _, .., { Defect: null, Failure: null }]);

        var path = Directory.GetFiles(folder.Path).MaxBy(static name => new FileInfo(name).Length)!;
        using (var handle = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite))
        {
            const int Page = 100 * 4096;
            if (fault == "end")
                RandomAccess.SetLength(handle, Page);
            else
                RandomAccess.Write(handle, new byte[fault == "byte" ? 1 : 512], fault == "byte" ? Page - 100 : Page);
        }

        Assert.NotNull(Scrub(check)[^1].Defect);
    }

    private static List<ScrubStep> Scrub(TableCheck check)
    {
        List<ScrubStep> steps = [];
        do
            steps.Add(check.ReadNext(new ScrubNext(IsFirst: steps.Count == 0)));
        while (steps[^1].Progress is not null);
        return steps;
    }
}
