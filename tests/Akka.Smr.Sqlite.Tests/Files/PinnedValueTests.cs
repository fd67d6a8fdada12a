using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Storage.Cleanup;
using Akka.Smr.Storage.Tables;
using Xunit;

namespace Akka.Smr.Sqlite.Tests.Files;

/// <summary>A row is removed while a query reads the file, and no further checkpoint follows.</summary>
[Hazard(108)]
public sealed class PinnedValueTests
{
    [Fact]
    public async Task Removed_value_blocks_a_purge_while_a_query_reads_and_leaves_the_files_when_it_ends()
    {
        using var folder = new TemporaryFolder();
        using var system = ActorSystem.Create("tables", "akka.loglevel = OFF");
        var settings = new GroupSettings { Name = "store", Tables = new() { Folder = folder.Path } };
        var tables = system.ActorOf(TablesActor.Props(settings, new GroupId(Guid.NewGuid(), 1), new StorageId(1), isOfReplica: true)
            .WithDispatcher(Dispatch.Dispatchers.DefaultDispatcherId));
        var view = (await Write(1, TableRow.Create(KeySpace.Rows, "key"u8.ToArray(), "secret"u8.ToArray()))).View;
        view.Visit([0], descending: false, static (_, _) => false);

        await Write(2, TableRow.Removal("key"u8.ToArray()));
        Assert.Contains("A long query", (await Purge()).Obstacle, StringComparison.Ordinal);
        view.Release();

        await Polling.Until("the write-ahead log is empty", () => Task.FromResult(Named("-wal").Length), static length => length == 0);
        using (var file = Named(".db").Open(FileMode.Open, FileAccess.Read, FileShare.ReadWrite))
        using (var reader = new StreamReader(file))
            Assert.DoesNotContain("secret", await reader.ReadToEndAsync(), StringComparison.Ordinal);
        Assert.Empty((await Purge()).Obstacle);
        await system.Terminate();

        FileInfo Named(string suffix) => folder.Files.Single(file => file.Name.EndsWith(suffix, StringComparison.Ordinal));

        Task<FilesPurged> Purge() => tables.Ask<FilesPurged>(
            asker => new PurgeFiles(new LogIndex(2), [], asker, new FilesPurged("", false, "")),
            Polling.DefaultTimeout, CancellationToken.None);

        Task<CheckpointWritten> Write(long index, TableRow row)
        {
            var changes = new TableLayer();
            changes.Apply(row);
            var checkpoint = new TableCheckpoint(0, new EntryId(new LogIndex(index), new Term(1)), changes, [1]) { IsFirst = index == 1 };
            return tables.Ask<CheckpointWritten>(checkpoint, Polling.DefaultTimeout);
        }
    }
}
