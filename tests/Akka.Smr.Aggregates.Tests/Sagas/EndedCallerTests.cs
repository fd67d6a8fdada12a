using Akka.Smr.Aggregates.Tests.Decisions.Recorded;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Sagas;

/// <summary>The calls of an aggregate that has ended or was erased still finish, and no refusal is lost.</summary>
[Trait("Clock", "Virtual")]
public sealed class EndedCallerTests
{
    private const string Secret = "12 Elm Street";
    private const string LogsWarnings = "akka.loglevel = WARNING";

    [Fact]
    public void Refusal_of_a_last_call_is_set_aside_unless_it_may_be_dropped() => SimulatedWorld.Run(1, static world =>
    {
        var purses = new PurseRegion(world);
        purses.Send("ann", new PayOut(PurseRegion.Frozen, [new("1")], Ends: true));
        purses.Send("eve", new PayOut(PurseRegion.Frozen, [new Farewell("2")], Ends: true));
        purses.Send("joe", new PayOut("bob", [new("3")], Ends: true));
        purses.Settle();

        var work = Assert.Single(purses.Report().Work);
        Assert.EndsWith("has refused Credit: frozen", work.Failure, StringComparison.Ordinal);
        Assert.True(purses.Region.RunAdmin(admin => admin.RetrySetAsideWork("ann", work.Name)));
        purses.Settle();
        Assert.Equal("refused", purses.LinesOf("ann"));
    });

    [Theory]
    [InlineData("memory")]
    [InlineData("disk")]
    public void Calls_of_an_erased_aggregate_finish_in_order_and_a_purge_waits_for_them(string state) => SimulatedWorld.Run(1, world =>
    {
        var purses = new PurseRegion(world, more: $"state = {state}");
        purses.Failing.Add(Secret);
        purses.Pay("ann", "bob", Secret, "2");
        purses.Erase("ann");
        purses.Pay("ann", "bob", "3");
        Assert.Contains("2 calls of erased aggregates", Assert.Single(purses.Purge()), StringComparison.Ordinal);
        purses.Region.RestartAll();

        purses.Failing.Clear();
        purses.Settle();

        Assert.Equal(("1 2 3", "done"), (purses.LinesOf("bob"), purses.LinesOf("ann")));
        Assert.Empty(purses.Report().Work);
        Assert.Empty(purses.Purge());
        Assert.False(purses.Stores(Secret));
    });

    [Fact]
    public void Call_that_was_applied_before_its_caller_is_erased_is_not_applied_again() => SimulatedWorld.Run(1, static world =>
    {
        var purses = new PurseRegion(world);
        var payments = Enumerable.Range(0, 8).Select(delay =>
        {
            purses.Pay($"ann-{delay}", $"bob-{delay}", "1");
            world.RunFor(TimeSpan.FromMilliseconds(delay));
            purses.Erase($"ann-{delay}");
            return $"bob-{delay}";
        }).ToList();
        purses.Settle();

        Assert.All(payments, target => Assert.Equal("1", purses.LinesOf(target)));
    });

    [Fact]
    public void Refusals_and_failing_calls_of_erased_aggregates_stay_until_they_are_discarded() => SimulatedWorld.Run(1, static world =>
    {
        var purses = new PurseRegion(world);
        purses.Failing.UnionWith(["answer", $"{Secret} of Joe", $"{Secret} of Max"]);
        purses.Send("ann", new PayOut(PurseRegion.Frozen, [new(Secret)], Ends: true));
        purses.Pay("eve", PurseRegion.Frozen, Secret);
        purses.Pay("joe", PurseRegion.Frozen, $"{Secret} of Joe");
        purses.Pay("max", "bob", $"{Secret} of Max");
        purses.Settle();
        foreach (var id in new[] { "ann", "eve", "joe", "max" })
            purses.Erase(id);
        purses.Failing.Remove($"{Secret} of Joe");
        purses.Settle();
        Assert.Contains("4 calls of erased aggregates", Assert.Single(purses.Purge()), StringComparison.Ordinal);

        var report = purses.Report();
        Assert.Equal(["ann", "eve", "joe"], report.Work.Select(static work => work.AggregateId).Order(StringComparer.Ordinal));
        Assert.All([.. report.Work, Assert.Single(report.FailingCalls)], work => Assert.True(purses.Discard(work)));

        Assert.Empty(purses.Purge());
        Assert.False(purses.Stores(Secret));
    });

    [Theory]
    [InlineData("", 2, "1")]
    [InlineData(RecordedRegion.Hold, 3, "")]
    public void Erasure_logs_the_number_of_dropped_effects_which_includes_calls_at_level_10(string hold, int dropped, string paid) =>
        SimulatedWorld.Run(1, world =>
        {
            var purses = new PurseRegion(world, ofSystems: $"{LogsWarnings}\n{hold}");
            purses.Failing.Add("1");
            purses.Pay("ann", "bob", "1");
            purses.Send("ann", new Announce([1]));
            purses.Send("ann", new Announce([2]));

            purses.Erase("ann");
            purses.Failing.Clear();
            purses.Settle();

            var warning = $"\"ann\" has dropped unfinished effects: {dropped}.";
            Assert.Single(world.Trace.Lines, line => line.Contains(warning, StringComparison.Ordinal));
            Assert.Equal(paid, purses.LinesOf("bob"));
        }, keepsText: true);
}
