using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>A shard whose session table or heap is full.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class CapacityTests
{
    [Theory]
    [InlineData("off", null)]
    [InlineData("7", SmrRejection.TooManySessions)]
    public void Node_opens_its_session_in_a_table_full_of_named_ones_from_level_8(string hold, SmrRejection? rejection) =>
        SimulatedWorld.Run(1, world =>
        {
            var region = new SimulatedRegion(world, 3, "group.sessions.max-sessions = 4", $"akka.smr-upgrade.hold-feature-level = {hold}");
            region.StartAll();
            Assert.All(Enumerable.Range(0, 4), name => Assert.Null(Rejection(region, "a", new SmrCommand(new Add(1), $"{name}", 1))));

            Assert.Equal(rejection, Rejection(region, "a", new Add(1))?.Reason);
            Assert.Equal(SmrRejection.TooManySessions, Rejection(region, "a", new SmrCommand(new Add(1), "more", 1))?.Reason);
        });

    private static SmrRejectedException? Rejection(SimulatedRegion region, string id, object command) =>
        (SmrRejectedException?)Record.Exception(() => region.Ask<int>(id, command));
}
