using Akka.Smr.Model.Health;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Tests in which states a node asks for a restart.</summary>
public sealed class LivenessRulesTests
{
    [Theory]
    [InlineData("", false, null)]
    [InlineData("Terminated", true, "Terminated")]
    [InlineData("Quarantined", true, "Quarantined")]
    [InlineData("RemovedFromCluster", true, "RemovedFromCluster")]
    [InlineData("UnknownToCluster", true, "UnknownToCluster")]
    [InlineData("NoWayToJoin", false, null)]
    [InlineData("DatabaseAway", false, null)]
    [InlineData("SlotRefused", false, null)]
    [InlineData("SlotRefused RemovedFromCluster", true, "RemovedFromCluster")]
    [InlineData("ReplicaWaits", false, null)]
    [InlineData("ReplicaFailed", false, null)]
    [InlineData("LostWrites", false, "LostWrites")]
    [InlineData("ReplicaFailed Quarantined", true, "Quarantined")]
    [InlineData("DatabaseAway Terminated", true, "Terminated")]
    [InlineData("DatabaseAway Quarantined", false, "Quarantined")]
    [InlineData("DatabaseAway RemovedFromCluster", false, "RemovedFromCluster")]
    [InlineData("DatabaseAway UnknownToCluster", false, "UnknownToCluster")]
    public void Liveness_fails_only_if_a_restart_helps_and_loses_nothing(string states, bool needsRestart, string? cause)
    {
        var verdict = Judge([.. states.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(Enum.Parse<OutageKind>)]);

        Assert.Equal((needsRestart, cause), (verdict.NeedsRestart, verdict.Reason?.Split(' ')[0]));
    }

    [Fact]
    public void Node_that_has_noticed_lost_writes_stays_live_in_every_other_state() =>
        Assert.All(Enum.GetValues<OutageKind>(), static other => Assert.False(Judge(other, OutageKind.LostWrites).NeedsRestart));

    [Fact]
    public void Quarantine_is_the_only_fault_of_a_replica_that_asks_for_a_restart() => Assert.Equal(
        ReplicaFault.Quarantined,
        Assert.Single(Enum.GetValues<ReplicaFault>(), static fault => LivenessRules.KindOf(fault) is { } kind && Judge(kind).NeedsRestart));

    [Theory]
    [InlineData("alone down down", "Restart n2 or n3. ")]
    [InlineData("alone failed failed", "Repair n2 or n3, as the fault says. ")]
    [InlineData("alone down resting", "Restart n2, or repair n3, as the fault says. ")]
    public void Health_advises_a_restart_only_where_it_helps(string group, string advice)
    {
        var statuses = FollowingGroups.Statuses(group).ConvertAll(static status => status with { Leader = null });

        Assert.Contains(advice, HealthRules.Judge(new GroupObservation(statuses[0].Members, statuses)).Advice, StringComparison.Ordinal);
    }

    private static LivenessVerdict Judge(params OutageKind[] kinds) =>
        LivenessRules.Judge([.. kinds.Select(static kind => new Outage(kind, $"{kind}"))]);
}
