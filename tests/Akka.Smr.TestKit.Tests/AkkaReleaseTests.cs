using System.Xml.Linq;
using Akka.Actor;
using Xunit;

namespace Akka.Smr.TestKit.Tests;

[Trait("Category", "Quick")]
public sealed class AkkaReleaseTests
{
    /// <summary>The runner sets the variable to the version that it has restored as the newest.</summary>
    [Fact]
    public void Tests_run_on_the_oldest_allowed_release_unless_the_runner_names_the_newest()
    {
        var expected = Environment.GetEnvironmentVariable("SMR_NEWEST_AKKA")
            ?? XDocument.Load(Repository.PathOf("Directory.Packages.props")).Descendants("AkkaVersion").Single().Value;
        Type[] types = [typeof(ActorSystem), typeof(Remote.RemoteSettings), typeof(Akka.Cluster.Cluster), typeof(Persistence.Persistence)];

        Assert.All(types, type => Assert.Equal(expected, type.Assembly.GetName().Version?.ToString(3)));
    }
}
