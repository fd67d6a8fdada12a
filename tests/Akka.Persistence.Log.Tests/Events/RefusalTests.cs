using Akka.Configuration;
using Akka.Persistence.Log.Events;
using Akka.Persistence.Log.Storage;
using Akka.Persistence.Log.Tests.Contracts;
using Akka.Persistence.Log.Tests.Disks;
using Xunit;

namespace Akka.Persistence.Log.Tests.Events;

/// <summary>Checks that a rejected operation reports its cause and does not affect other operations.</summary>
public sealed class RefusalTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Duplicate_sequence_number_fails_only_that_write()
    {
        using var node = new Node(Configurations.Log(_folder.Path));
        Write(node, "p", 1);
        Assert.IsType<WriteMessageSuccess>(node.ExpectMsg<IJournalResponse>());

        Write(node, "p", 1, isWritten: false);
        Assert.Contains(
            "Check whether two actors use this persistence id.",
            node.ExpectMsg<WriteMessageFailure>().Cause.Message,
            StringComparison.Ordinal);

        Write(node, "p", 2);
        Assert.IsType<WriteMessageSuccess>(node.ExpectMsg<IJournalResponse>());
    }

    [Fact]
    public void An_id_that_could_not_be_read_back_is_rejected()
    {
        using var node = new Node(Configurations.Log(_folder.Path));
        foreach (var id in new[] { "a\0b", "half a pair: \ud800" })
        {
            Write(node, id, 1);
            Assert.IsAssignableFrom<ArgumentException>(node.ExpectMsg<WriteMessageRejected>().Cause);
        }
    }

    [Fact]
    public void Missing_folder_setting_is_reported_with_its_key()
    {
        using var node = new Node("");
        var missing = Assert.Throws<ConfigurationException>(() => LogFolders.PathOf(node.Sys, ConfigurationFactory.Empty));
        Assert.Contains("akka.persistence.log.folder is missing", missing.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_database_of_another_program_is_left_alone()
    {
        var disk = new SimulatedDisk();
        SqliteFiles.Mount(disk);
        var path = disk.PathOf("events.db");
        using (var other = Database.Open(path, SqliteFiles.Name))
            other.Run("CREATE TABLE addresses (name TEXT)");
        var refused = Assert.Throws<IOException>(() => JournalFile.Open(path, true, disk, SqliteFiles.Name));
        Assert.Contains("belongs to another program", refused.Message, StringComparison.Ordinal);
    }

    private static void Write(Node node, string id, long number, bool isWritten = true)
    {
        node.Journal.Tell(new WriteMessages([new AtomicWrite(new Persistent("event", number, id))], node.TestActor, 1), node.TestActor);
        if (isWritten)
            node.ExpectMsg<WriteMessagesSuccessful>();
        else
            node.ExpectMsg<WriteMessagesFailed>();
    }
}
