using Akka.Smr.Tests.Replicas;
using Xunit;

namespace Akka.Smr.Tests.Backups;

/// <summary>A restore needs empty storage.</summary>
public sealed class IgnoredRestoreTests : ReplicaTest
{
    [Fact]
    public void Restore_from_on_the_storage_of_a_group_that_was_never_restored_logs_a_warning()
    {
        StopReplica(StartSingleMember());

        EventFilter.Warning(contains: "restore-from = \"bank.backup\" is ignored")
            .ExpectOne(TimeSpan.FromSeconds(20), () => StartSingleMember(SingleMember with { RestoreFrom = "bank.backup" }));
    }
}
