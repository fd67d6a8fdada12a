using Akka.Actor;
using Akka.Configuration;
using Xunit;

namespace Akka.Smr.Tests.Sites;

public sealed class SiteSettingsTests
{
    private const string Valid = """
        akka.smr.site {
          name = west
          initial-primary = east
          nodes { east = ["e1=akka.tcp://s@east:1"], west = ["w1=akka.tcp://s@west:1", "w2=akka.tcp://s@west:2"] }
        }
        """;

    [Fact]
    public void Every_key_is_read()
    {
        var site = Read("""
            local-groups = [leases], snapshot-plugin-id = store, cut-interval = 21 ms, max-pause = 22 ms, heartbeat-interval = 60 ms
            timeout = 2 s, window-bytes = 70 KiB, retain-for = 3 m, bootstrap-alone = on
            """);

        Assert.Equal(("west", "east", "east", "store"), (site.Name, site.InitialPrimary, site.OtherName, site.SnapshotPluginId));
        Assert.Equal(["w1", "w2", "e1", "leases"], [.. site.Nodes.Concat(site.OtherNodes).Select(node => node.Name), .. site.LocalGroups]);
        Assert.Equal(
            [21, 22, 60, 2000, 180_000],
            new[] { site.CutInterval, site.MaxPause, site.HeartbeatInterval, site.Timeout, site.RetainFor }
                .Select(static time => time.TotalMilliseconds));
        Assert.Equal((70 << 10, true), (site.WindowBytes, site.BootstrapAlone));
    }

    [Theory]
    [InlineData("name = \"\"", "akka.smr.site.name")]
    [InlineData("name = West", "one of the sites in akka.smr.site.nodes (east, west)")]
    [InlineData("initial-primary = north", "akka.smr.site.initial-primary")]
    [InlineData("nodes.north = [\"n1=akka.tcp://s@north:1\"]", "exactly two sites")]
    [InlineData("nodes.east = []", "akka.smr.site.nodes.east")]
    [InlineData("nodes.east = [\"w1=akka.tcp://s@east:1\"]", "\"w1\": it appears twice")]
    [InlineData("nodes.east = [\"e1=akka.tcp://s@west:1\"]", "it appears twice")]
    [InlineData("nodes.east = [\"e1\"]", "is not a member")]
    [InlineData("nodes = [\"e1=akka.tcp://s@east:1\"]", "must be a section")]
    [InlineData("ignore-stored-role = on", "must be off on a node that belongs to a site")]
    [InlineData("timeout = 1 s", "akka.smr.site.timeout")]
    [InlineData("cut-intervall = 1 s", "The closest valid key is cut-interval")]
    public void Invalid_setting_is_refused_with_its_key(string setting, string expected) =>
        Assert.Contains(expected, Assert.Throws<ConfigurationException>(() => Read(setting)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("akka.smr.node-name = e1", "lists this node in east")]
    [InlineData("", "akka.smr.site.snapshot-plugin-id")]
    public void Node_of_the_wrong_site_or_without_a_durable_store_does_not_start(string setting, string expected)
    {
        using var system = ActorSystem.Create("s", ConfigurationFactory.ParseString($"akka.loglevel = OFF\n{setting}").WithFallback(Valid));

        Assert.Contains(expected, Assert.Throws<ConfigurationException>(() => Smr.Get(system)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Calls_on_a_node_without_a_site_name_the_setting()
    {
        using var system = ActorSystem.Create("s", "akka.loglevel = OFF");
        var site = Smr.Get(system).Site;

        var refused = await Assert.ThrowsAsync<SmrRejectedException>(() => site.Status());

        Assert.Equal(SiteRole.None, site.Role);
        Assert.Contains("akka.smr.site", refused.Message, StringComparison.Ordinal);
    }

    private static SiteSettings Read(string settings) =>
        SmrSettings.Create(ConfigurationFactory.ParseString($"akka.smr.site {{ {settings} }}").WithFallback(Valid)).Site;
}
