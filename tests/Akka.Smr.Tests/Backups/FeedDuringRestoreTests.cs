using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Tests.Replicas;
using Akka.Smr.Tests.Serialization;
using Xunit;

namespace Akka.Smr.Tests.Backups;

/// <summary>A group that awaits its backup does not know its feed yet, so it cannot reject a reader's position or subscription.</summary>
[Trait("Category", "Slow")]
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
            var replica = StartReplica(SingleMember with { RestoreFrom = file, Bootstrap = BootstrapMode.Join });
            AwaitStatus(replica, status => status.Role == "Founding");

            // A founder with version 1.0.0 announces an empty snapshot, and leaves the backup to the leader.
            var self = Ask<BootstrapHello>(replica, new GetIdentity(SingleMember.Name)).Self;
            var start = new LogIndex(RestoreIndexGap.StartIndexAfter(0));
            var founding = SnapshotMeta.Founding(new GroupId(Guid.NewGuid(), 1), Raft.Membership.Configuration.Create([self]));
            replica.Tell(
                new BootstrapCompleted(SingleMember.Name, founding with { Id = new EntryId(start, Term.Zero), ConfigurationIndex = start }),
                TestActor);
            AwaitServing(replica);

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
