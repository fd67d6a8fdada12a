using Akka.Smr.Protocol.Messages;
using Xunit;

namespace Akka.Smr.TestKit.Tests.Plugin;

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
    public void Replacement_disk_that_is_lost_while_being_added_is_replaced_again(ulong seed) =>
        Assert.Equal(PluginWorld.Members.Count, SimulatedWorld.Run(() => MembersAfterTwoLosses(seed)));

    private static int MembersAfterTwoLosses(ulong seed)
    {
        var plugin = new PluginWorld(seed, new PluginScenario());
        var world = plugin.World;
        foreach (var node in world.Nodes)
            plugin.Start(node);
        world.RunUntil(() => plugin.History.Done > 10, TimeSpan.FromSeconds(30));

        // A node with high latency catches up slowly.
        var links = world.Network.Around("n1").Delay(Latency.Of(TimeSpan.FromMilliseconds(300)));
        plugin.Operator.Wipe(world["n1"]);
        Operate(plugin, () => Status(plugin, "n2").Members.Count > PluginWorld.Members.Count);
        links.Delay(Latency.Of(TimeSpan.FromMilliseconds(1)));
        plugin.Operator.Wipe(world["n1"]);
        Operate(plugin, () => PluginWorld.Members.All(name => Status(plugin, name) is { IsHealthy: true, Members.Count: 3 }));
        return Status(plugin, "n1").Members.Count;
    }

    private static void Operate(PluginWorld plugin, Func<bool> until)
    {
        for (var end = plugin.World.Now + TimeSpan.FromMinutes(1); !until();)
        {
            Assert.True(plugin.World.Now < end, "The group does not come to what it should.");
            plugin.Operator.Operate();
            plugin.World.RunFor(TimeSpan.FromMilliseconds(100));
        }
    }

    private static GroupStatus Status(PluginWorld plugin, string node) => plugin.AskReplica<StatusReport>(node, GetStatus.Instance).Status;
}
