using Akka.Actor;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.TestKit.Tests;

public sealed class NewGroupOrderTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>Only strict entries carry a sender's order. The second leader has never heard the first one's version.</summary>
    [Fact]
    public void Group_that_loses_its_leader_before_the_first_command_logs_strict_entries() => SimulatedWorld.Run(1, static world =>
    {
        var group = new SimulatedGroup(world, "new", Props.Create<Machine>(), ["n1", "n2", "n3"]);
        group.Start();
        world.RunFor(TimeSpan.FromSeconds(6));
        var lost = world.RunUntil(Smr.Get(world["n1"].System).Status(group.Name), Timeout).Leader!;
        world[lost].Kill();
        world.RunFor(TimeSpan.FromSeconds(6));

        Assert.True(group.Ask<bool>(group.Members.First(name => name != lost), "first", Timeout));
    });

    private sealed class Machine : StateMachineActor
    {
        public Machine()
        {
            Command<string>(_ => Apply.IsStrictEntry);
            Snapshot(static () => 0, static _ => { });
        }
    }
}
