using Akka.Configuration;
using Akka.Smr.Coordination.Services;
using Akka.Smr.Coordination.Tests.Support;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Services;

public sealed class NodeZoneTests
{
    [Theory]
    [InlineData("", "east")]
    [InlineData("akka.smr.coordination.zone = west", "west")]
    public void Instances_and_the_store_have_the_nodes_zone_unless_coordination_has_its_own(string setting, string expected) =>
        SimulatedWorld.Run(1, world =>
        {
            var nodes = new SimulatedNodes(world, ConfigurationFactory.ParseString($"akka.smr.zone = east\n{setting}"));
            world.RunFor(TimeSpan.FromSeconds(3));

            nodes.Await(nodes["n1"].Services.Register(new ServiceInstance { Service = "shop", Id = "one", Address = "n1:80" }));

            Assert.Equal(expected, Assert.Single(nodes.Await(nodes["n2"].Services.Find("shop")).Instances).Zone);
            Assert.Equal(expected, nodes.Await(Smr.Get(world["n1"].System).Status("coordination")).Zone);
        });
}
