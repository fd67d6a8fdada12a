using Akka.Configuration;
using Akka.Smr.Node.Clustering;
using Xunit;

namespace Akka.Smr.Tests.Groups;

/// <summary>Tests the warning about a split brain resolver that can terminate a healthy group.</summary>
public sealed class DowningCheckTests
{
    private static readonly Config Defaults =
        ConfigurationFactory.FromResource<Akka.Cluster.Cluster>("Akka.Cluster.Configuration.Cluster.conf");

    [Theory]
    [InlineData("roles = []", "keep-majority.role")]
    [InlineData("roles = [web], split-brain-resolver.keep-majority.role = data", "keep-majority.role")]
    [InlineData("roles = [data], split-brain-resolver { active-strategy = keep-oldest, keep-majority.role = data }", "keep-oldest.role")]
    [InlineData("split-brain-resolver.active-strategy = down-all", "lease-majority")]
    public void Resolver_that_counts_other_nodes_gets_a_warning_with_the_safe_settings(string settings, string remedy) =>
        Assert.Contains(remedy, WarningOf(settings), StringComparison.Ordinal);

    [Theory]
    [InlineData("split-brain-resolver.active-strategy = lease-majority")]
    [InlineData("downing-provider-class = \"\"")]
    public void Safe_settings_get_no_warning(string settings) => Assert.Null(WarningOf(settings));

    private static string? WarningOf(string settings) =>
        DowningCheck.Warning(ConfigurationFactory.ParseString($"akka.cluster {{ {settings} }}").WithFallback(Defaults));
}
