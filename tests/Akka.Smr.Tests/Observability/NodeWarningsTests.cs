using Akka.Smr.Runtime;
using Xunit;

namespace Akka.Smr.Tests.Observability;

/// <summary>Tests which groups show a warning of a node.</summary>
public sealed class NodeWarningsTests : ActorSystemTest
{
    private NodeWarnings Warnings => NodeWarnings.Of(Sys);

    [Fact]
    public void Warning_of_a_region_reaches_its_shards_but_not_a_group_of_the_same_name()
    {
        Warnings.Set(WarningOwner.Region("orders"), WarningKinds.Restore, "Ignored.");

        Assert.Equal("Ignored.", Warnings.Find(WarningKinds.Restore, "orders.1", "orders"));
        Assert.Null(Warnings.Find(WarningKinds.Restore, "orders", region: ""));
        Assert.Null(Warnings.Find(WarningKinds.Backup, "orders.1", "orders"));
    }

    [Fact]
    public void Warning_of_the_cluster_omits_its_exceptions_and_yields_to_that_of_a_group()
    {
        string? own = null;
        Warnings.SetSource(WarningOwner.Cluster, WarningKinds.Backup, static () => "All.", except: ["cache", "orders"]);
        Warnings.SetSource(WarningOwner.Group("bank"), WarningKinds.Backup, () => own, except: []);

        Assert.Null(Warnings.Find(WarningKinds.Backup, "cache", region: ""));
        Assert.Null(Warnings.Find(WarningKinds.Backup, "orders.1", "orders"));
        Assert.Equal("All.", Warnings.Find(WarningKinds.Backup, "bank", region: ""));
        own = "Own.";
        Assert.Equal("Own.", Warnings.Find(WarningKinds.Backup, "bank", region: ""));
    }

    [Fact]
    public void Kinds_without_a_property_are_joined_until_they_are_cleared()
    {
        Assert.True(Warnings.Set(WarningOwner.Group("orders.1"), "feed", "Second."));
        Assert.False(Warnings.Set(WarningOwner.Group("orders.1"), "feed", "Second."));
        Warnings.Set(WarningOwner.Region("orders"), "export", "First.");
        Warnings.Set(WarningOwner.Group("orders.1"), WarningKinds.PartialTransactions, "Elsewhere.");

        Assert.Equal("First. Second.", Warnings.FindOthers("orders.1", "orders"));
        Warnings.Clear("export");
        Assert.Equal("Second.", Warnings.FindOthers("orders.1", "orders"));
        Assert.Null(Warnings.FindOthers("orders.2", "orders"));
    }
}
