using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Subscribers;

public sealed class SubscriberRowRules
{
    private static readonly PlanState Empty = new(new RegionPlan(), null);

    [Fact]
    public void Write_and_renewal_need_the_stored_token()
    {
        var state = Write(Empty, "a");

        Assert.Equal((state, false), SubscriberRows.Write(state, new WriteSubscriber(0, new SubscriberRow("a") { Token = 9 })));
        Assert.Equal((state, false), SubscriberRows.Renew(state, new RenewSubscriber("a", 9)));
        Assert.Equal((state, false), SubscriberRows.Renew(state, new RenewSubscriber("other", 0)));
        Assert.Equal(1, SubscriberRows.Renew(state, new RenewSubscriber("a", 1)).Next.Subscribers[0].Renewals);
    }

    [Fact]
    public void Runner_may_not_continue_during_a_recovery()
    {
        var state = Write(Empty, "a") with { Plan = new RegionPlan { IsRecovering = true } };

        Assert.Equal(false, SubscriberRows.Renew(state, new RenewSubscriber("a", 1)).Reply);
        Assert.True(SubscriberRows.Read(state, new GetSubscriber("a", WithSkipped: false)).IsSuspended);
    }

    [Fact]
    public void Region_at_its_limit_forgets_the_oldest_skipped_event_of_the_subscriber_that_has_most()
    {
        var state = Write(Write(Empty, "many", skipped: SubscriberRows.MaxSkipped), "few", skipped: 2);

        Assert.Equal([("few", 2, "0"), ("many", 998, "2")], state.Subscribers.Select(Describe));

        static (string, int, string) Describe(SubscriberRow row) => (row.Name, row.Skipped.Count, row.Skipped[0].Position);
    }

    [Fact]
    public void Full_region_has_room_only_for_its_subscribers_until_one_is_removed()
    {
        var state = Enumerable.Range(0, SubscriberRows.MaxRows).Aggregate(Empty, static (state, number) => Write(state, $"{number}"));

        Assert.Equal((true, false), (SubscriberRows.HasRoomFor(state, "0"), SubscriberRows.HasRoomFor(state, "new")));
        Assert.True(SubscriberRows.HasRoomFor(SubscriberRows.Remove(state, new RemoveSubscriber("0")).Next, "new"));
    }

    private static PlanState Write(PlanState state, string name, int skipped = 0)
    {
        var positions = Enumerable.Range(0, skipped).Select(static number => new SkippedPosition($"{number}", number));
        return SubscriberRows.Write(state, new WriteSubscriber(0, new SubscriberRow(name) { Token = 1, Skipped = [.. positions] })).Next;
    }
}
