using Akka.Configuration;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

public class HistorySettingTests
{
    [Fact]
    public async Task Region_with_a_history_does_not_start_without_its_package()
    {
        await using var nodes = new RegionNodes(1, more: "history = past");

        var failure = Assert.Throws<ConfigurationException>(() => nodes.Start("n1"));

        Assert.Contains("Akka.Smr.Aggregates.History is missing", failure.Message, StringComparison.Ordinal);
    }
}
