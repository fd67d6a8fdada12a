using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Recovery;

/// <summary>
/// Loses disks at critical moments. The order of a member's two storage ids in a configuration depends on their values, and therefore on
/// the seed.
/// </summary>
public sealed class ReplacementTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(5)]
    [InlineData(6)]
    public void Replacement_disk_that_is_lost_while_being_added_is_replaced_again(ulong seed) => RecoveryWorld.Run(seed, 3, static group =>
    {
        group.Write("n2", 1, 10);

        // A node with high latency catches up slowly.
        var links = group.World.Network.Around("n1").Delay(Latency.Of(TimeSpan.FromMilliseconds(300)));
        Replace(group, "n2", static status => status.Members.Count > 3);
        links.Delay(Latency.Of(TimeSpan.FromMilliseconds(1)));
        Replace(group, "n1", static status => status is { IsHealthy: true, Members.Count: 3 });

        group.AwaitStatus("n2", static status => status is { IsHealthy: true, Members.Count: 3 });
    });

    /// <summary>Wipes n1, and keeps adding it until a node has a status.</summary>
    private static void Replace(RecoveryWorld group, string observer, Predicate<GroupStatus> until)
    {
        group.Wipe("n1");
        group.Start("n1");
        group.Until(
            () =>
            {
                _ = group["n3"].AddMember("n1", SimulatedGroup.AddressOf("n1"));
                return group[observer].Status();
            },
            until);
    }
}
