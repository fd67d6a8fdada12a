using Akka.Actor;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.TestKit.Scenarios.Deployments;

/// <summary>Members replay a handler that leaves an enum unset, after a deployment has changed its event.</summary>
public sealed class ZeroMemberTests
{
    public enum Movement { Receipt }

    public enum MoreMovements { Receipt, Issue }

    public enum ShiftedMovement { Unknown, Receipt }

    [Fact]
    public void Added_enum_and_added_member_change_no_result() => Replay<Extended>();

    [Fact]
    public void Another_member_with_the_value_zero_is_a_changed_result() =>
        Assert.Contains("Shifted.Kind is Unknown here", Assert.ThrowsAny<Exception>(Replay<Shifted>).ToString(), StringComparison.Ordinal);

    private static void Replay<TEvent>()
        where TEvent : new() => SimulatedCluster.Run<Stock<Moved>>(seeds: 1, cluster =>
    {
        cluster.Ask<int>("move");
        cluster.RunFor(TimeSpan.FromSeconds(1));
        var next = new SimulatedRelease(Props.Create<Stock<TEvent>>()).WithChangedType<Moved, TEvent>();
        cluster.Deploy(next, SimulatedRestarts.UncleanOneByOne);
    });

    public record struct Moved(Movement Kind);

    public record struct Extended(MoreMovements Kind, DayOfWeek Day);

    public record struct Shifted(ShiftedMovement Kind);

    public sealed class Stock<TEvent> : StateMachineActor
        where TEvent : new()
    {
        public Stock()
        {
            Command<string>(_ =>
            {
                Publish(new TEvent());
                return 0;
            });
            Snapshot(() => 0, _ => { });
        }
    }
}
