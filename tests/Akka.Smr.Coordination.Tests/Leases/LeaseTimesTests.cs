using Akka.Configuration;
using Akka.Coordination;
using Akka.Smr.Coordination.Leases;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Leases;

/// <summary>Tests how a lease's configuration section maps to its timeouts.</summary>
public sealed class LeaseTimesTests
{
    private const string Resolver = "akka.cluster.split-brain-resolver { active-strategy = lease-majority, stable-after = 10 s }";

    [Fact]
    public void Timeouts_are_derived_from_the_configuration()
    {
        Assert.Equal(Seconds(12, 3, 8, 2), Of("a", ""));
        Assert.Equal(Seconds(50, 10, 1, 1), Of("a", "heartbeat-timeout = 60 s, time-to-stop = 10 s, lease-operation-timeout = 1 s"));
    }

    [Theory]
    [InlineData("bank-akka-sbr", "")]
    [InlineData("mine", "akka.cluster.split-brain-resolver.lease-majority.lease-name = mine")]
    public void Split_brain_resolver_lease_gets_timeouts_that_fit_stable_after(string lease, string further)
    {
        Assert.Equal(Seconds(7.5, 2.5, 4, 2), Of(lease, "", $"{Resolver}\n{further}"));
        Assert.Equal(Seconds(12, 3, 8, 2), Of("another", "", $"{Resolver}\n{further}"));
        Assert.Equal(
            Seconds(12, 3, 8, 2),
            Of(lease, "", $"{Resolver}\n{further}\nakka.cluster.split-brain-resolver.active-strategy = keep-majority"));
    }

    [Theory]
    [InlineData("heartbeat-timeout = 1 s, heartbeat-interval = 100 ms", "heartbeat-timeout")]
    [InlineData("time-to-stop = 8 s", "time-to-stop")]
    [InlineData("time-to-stop = -1 s", "time-to-stop")]
    [InlineData("lease-operation-timeout = 0 s", "lease-operation-timeout")]
    public void Invalid_setting_is_rejected_with_its_key_in_the_error(string section, string key) =>
        Assert.Contains(key, Assert.Throws<ConfigurationException>(() => Of("a", section)).Message, StringComparison.Ordinal);

    private static LeaseTimes Of(string lease, string section, string system = "")
    {
        var whole = ConfigurationFactory.ParseString($"{system}\n{SmrLease.ConfigPath} {{ {section} }}")
            .WithFallback(SmrLease.DefaultConfiguration).WithFallback(LeaseProvider.DefaultConfig());
        var config = whole.GetConfig(SmrLease.ConfigPath).WithFallback(whole.GetConfig("akka.coordination.lease"));
        return LeaseTimes.Create(LeaseSettings.Create(config, lease, "n1:1"), whole, "bank");
    }

    private static LeaseTimes Seconds(double live, double stop, double acquire, double release) =>
        new(TimeSpan.FromSeconds(live), TimeSpan.FromSeconds(stop), TimeSpan.FromSeconds(acquire), TimeSpan.FromSeconds(release));
}
