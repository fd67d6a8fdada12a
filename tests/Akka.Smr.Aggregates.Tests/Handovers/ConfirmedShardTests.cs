using Akka.Actor;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Sessions;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Handovers;

[Collection(nameof(OneSystem))]
public sealed class ConfirmedShardTests(OneSystem one)
{
    /// <summary>The shard has redirected the first command, which the last would overtake.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Command_routed_before_a_recovery_assigned_its_slice_is_redirected_once_all_replicas_are_upgraded(bool isUpgraded)
    {
        var shard = new LoggedShard(one.System, Props.Create<Account>(), 2) { IsUpgraded = isUpgraded };
        var routedAt = shard.OpenSession();
        Assert.IsType<WrongShard>(Run(1, routedAt));
        Assert.Equal(true, shard.Tell(new AssignSlices(default, [.. Enumerable.Repeat(2, Slices.Count)])));
        shard.Restart();

        Assert.Equal(1, Run(2, shard.Index));
        Assert.Equal(isUpgraded ? new WrongShard(2) : (object)2, Run(3, routedAt));

        object? Run(long sequence, long routeIndex)
        {
            var body = shard.Inner.Encode(new AggregateCommand("a", new Deposit(1)) { RouteIndex = routeIndex });
            return shard.Apply(EntryKind.VettedSessionCommand, new SessionCommand(routedAt, default, sequence, 0, body).Encode());
        }
    }
}
