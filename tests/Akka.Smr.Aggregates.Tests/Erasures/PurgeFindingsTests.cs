using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Regions.Purging;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Erasures;

public sealed class PurgeFindingsTests
{
    [Theory]
    [InlineData(true, "n2", false)]
    [InlineData(true, null, true)]
    [InlineData(false, "n2", true)]
    public void Purge_is_incomplete_only_while_a_former_replica_may_be_returning(bool hasMoved, string? joining, bool isComplete)
    {
        var region = new RegionSettings { Name = "notes", Group = new GroupSettings { Name = "notes", NodeName = "n1" } };
        var plan = new RegionPlan { Groups = [new(0, ["n1"]), new(1, ["n1"]) { HasMoved = hasMoved, Joining = joining }] };
        var findings = new PurgeFindings();

        findings.AddPlacement(region, plan, plan);

        Assert.Equal(isComplete, findings.Report(region, directory: "").IsComplete);
    }
}
