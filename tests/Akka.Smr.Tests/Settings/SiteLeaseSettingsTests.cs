using Akka.Configuration;
using Xunit;

namespace Akka.Smr.Tests.Settings;

/// <summary>Tests the keys of <c>akka.smr.site.lease</c>.</summary>
public class SiteLeaseSettingsTests
{
    private const string Sites = """
        akka.smr.site {
          name = east
          initial-primary = east
          nodes { east = ["e1=akka.tcp://bank@e1:4051"], west = ["w1=akka.tcp://bank@w1:4051"] }
          lease.members = ["t1=akka.tcp://bank@t1:4051"]
        }
        """;

    [Fact]
    public void Every_key_is_read()
    {
        var lease = Read("group = arbiter, duration = 4 s, max-drift = 70 ms");

        Assert.Equal([new MemberAddress("t1", "akka.tcp://bank@t1:4051")], lease.Members);
        Assert.Equal(("arbiter", TimeSpan.FromSeconds(4), TimeSpan.FromMilliseconds(70)), (lease.Group, lease.Duration, lease.MaxDrift));
    }

    [Theory]
    [InlineData("duration = 500 ms", "lease.duration = 500 ms: it must be between 1000 ms and")]
    [InlineData("max-drift = 0 s", "lease.max-drift = 0 ms: it must be between 20 ms and 2500 ms")]
    [InlineData("max-drift = 3 s", "lease.max-drift = 3000 ms")]
    [InlineData("group = \"a b\"", "lease.group = \"a b\": it must have 1 to 64 letters")]
    [InlineData("members = [\"w1=akka.tcp://bank@w1:4051\"]", "The lease needs nodes of its own")]
    [InlineData("members = [\"t1=akka.tcp://bank@t1\"]", "akka.smr.site.lease.members")]
    [InlineData("durration = 4 s", "The closest valid key is duration")]
    public void Invalid_setting_is_reported_with_its_key(string setting, string expected) =>
        Assert.Contains(expected, Assert.Throws<ConfigurationException>(() => Read(setting)).Message, StringComparison.Ordinal);

    private static SiteLeaseSettings Read(string keys) =>
        SmrSettings.Create(ConfigurationFactory.ParseString($"akka.smr.site.lease {{ {keys} }}").WithFallback(Sites)).Site.Lease;
}
