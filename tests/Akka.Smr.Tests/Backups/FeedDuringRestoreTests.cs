using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Tests.Replicas;
using Akka.Smr.Tests.Serialization;
using Xunit;

namespace Akka.Smr.Tests.Backups;

/// <summary>A group that awaits its backup does not know its feed yet, so it cannot reject a reader's position or subscription.</summary>
public sealed class FeedDuringRestoreTests : ReplicaTest
{
    [Theory]
    [InlineData(5, "")]
    [InlineData(0, "mailer")]
    public void Reader_is_told_to_retry_while_the_group_awaits_its_backup(long after, string subscription)
    {
        var file = Path.GetTempFileName();
        try
        {
            // The file ends after its header, so the restore never completes.
            File.WriteAllBytes(file, new BackupHeader(Samples.Snapshot, Samples.Snapshot.Id.Index, 0, 0).Encode());
            AllowError("can't be restored");
            var replica = StartSingleMember(SingleMember with { RestoreFrom = file });

            var page = Ask<EventsPage>(
                replica, new ReadEvents(1, after, TimeSpan.Zero) { ChecksPosition = true, Subscription = subscription });

            Assert.Equal(EventsAnswer.NotHere, page.Kind);
            StopReplica(replica);
        }
        finally
        {
            File.Delete(file);
        }
    }
}
