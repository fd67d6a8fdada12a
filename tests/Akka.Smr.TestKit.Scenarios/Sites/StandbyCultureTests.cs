using System.Globalization;
using System.Text.RegularExpressions;
using Akka.Actor.Setup;
using Akka.Smr.Runtime.Platforms;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.SiteWorld;

namespace Akka.Smr.TestKit.Scenarios.Sites;

public sealed class StandbyCultureTests
{
    [Fact]
    public void Site_status_names_a_standby_node_with_another_culture() => RunStopped(1, sites =>
    {
        sites.Start([.. East, "w1", "w2"]);
        var usual = CultureInfo.CurrentCulture;
        CultureInfo.CurrentCulture = new CultureInfo("") { NumberFormat = { NumberDecimalSeparator = "!" } };
        sites.Start("w3");
        CultureInfo.CurrentCulture = usual;

        sites.AwaitStatus("e1", static status => status.Problems.Any(
            static problem => problem.Contains("234!5; 12/31/2000) on w3.", StringComparison.Ordinal)));
    });

    [Fact]
    public void Site_status_names_a_standby_node_without_time_zones() => RunStopped(1, sites =>
    {
        sites.World["w3"].Install(overrides: null, ActorSystemSetup.Create(new NodePlatform(PlatformData.TimeZones)));
        sites.World["e1"].Install(overrides: null, ActorSystemSetup.Create(new NodePlatform(PlatformData.None)));
        sites.Start([.. East, .. West]);

        sites.AwaitStatus("e1", static status => status.Problems.Any(
            static problem => Regex.IsMatch(problem, "without time zones on .*w3, unlike on e1")));
    });
}
