using Akka.Actor;
using Akka.Event;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Tests.Journal;
using Xunit;

namespace Akka.Smr.Tests.PostgreSql;

/// <summary>A replica that starts on PostgreSQL may see rows of a cancelled commit, which only a later commit confirms.</summary>
public sealed class HighWaterMarkTests : JournalTest
{
    [PostgreSqlFact]
    public async Task Start_commits_the_stored_mark_again_and_keeps_it_if_that_fails()
    {
        using var database = await TestDatabase.Create();
        Sys.Settings.InjectTopLevelFallback(database.Plugins);
        Settings = PluginInstances.Declare((ExtendedActorSystem)Sys, Settings with
        {
            JournalPluginId = "akka.persistence.journal.sql",
            SnapshotPluginId = "akka.persistence.snapshot-store.sql",
        });
        var (first, _) = StartAndRecover();
        Write(first, First());
        StopJournal(first);
        StopJournal(StartAndRecover().Journal);
        database.Execute("ALTER TABLE snapshot ADD CONSTRAINT refused CHECK (false) NOT VALID");

        StartJournal();
        Assert.Contains("high-water mark could not be written", ExpectMsg<JournalFailed>().Detail, StringComparison.Ordinal);

        database.Execute("ALTER TABLE snapshot DROP CONSTRAINT refused");
        Assert.Equal(1, database.Count("snapshot WHERE sequence_number = 2"));
        var (last, recovered) = StartAndRecover();
        Assert.Equal(1, recovered.Records);
        StopJournal(last);
    }

    protected override bool IsExpected(Error error) => error.LogSource.Contains("snapshot-store", StringComparison.Ordinal);
}
