using Akka.Actor;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>A region selects the same handler as the aggregate: the first match in declaration order.</summary>
public sealed class DeclarationTests
{
    [Fact]
    public void A_query_that_is_declared_before_a_wider_command_is_answered() => SimulatedWorld.Run(1, world =>
    {
        var region = new SimulatedRegion(world, 3, "shards = 1") { Aggregate = Props.Create<Wide>() }.StartAll();

        Assert.Equal(("answered", "done"), (region.Ask<string>("a", new GetHistory()), region.Ask<string>("a", new Add(1))));
    });

    internal sealed class Wide : Aggregate<int>
    {
        public Wide()
        {
            Query<GetHistory>(_ => "answered");
            Command<object>((_, _) => Reply("done"));
        }
    }
}
