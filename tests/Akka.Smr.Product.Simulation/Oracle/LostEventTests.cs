using Xunit;

namespace Akka.Smr.Product.Simulation.Oracle;

/// <summary>Tests that a promotion's warning excuses the loss of the events that it covers, and of no others.</summary>
[Trait("Category", "Quick")]
public sealed class LostEventTests
{
    private static readonly ListId A = new("group", "a");
    private static readonly ListId Other = new("other", "a");

    private readonly ScriptedRun _run = new();

    [Theory]
    [InlineData("group", new[] { 1, 2, 3, 4 }, true)]
    [InlineData("group", new[] { 2, 3, 4 }, true)]
    [InlineData("group", new[] { 3, 4 }, true)]
    [InlineData("group.2", new[] { 3, 4 }, true)]
    [InlineData("group", new[] { 4 }, false)]
    [InlineData("group", new[] { 1, 3, 4 }, false)]
    [InlineData("group", new[] { 2, 3 }, false)]
    [InlineData("group", new[] { 3, 3, 4 }, false)]
    [InlineData("other", new[] { 3, 4 }, false)]
    public void Reader_may_miss_only_the_first_events_from_before_the_promotion(string warnedOf, int[] events, bool passes)
    {
        WriteAroundPromotion(warnedOf);
        var model = new ReadModel(_run, _run.Log, "reader", ReaderStart.AfterPromotion);
        Array.ForEach(events, value => model.Add(A, value));
        Assert.Equal(passes, model.Difference([new(A, [1, 2, 3, 4])]) is null);
    }

    [Fact]
    public void Reader_that_has_lost_events_of_one_group_needs_all_of_another()
    {
        Write(Other, 9);
        WriteAroundPromotion("group");
        var model = new ReadModel(_run, _run.Log, "reader", ReaderStart.AfterPromotion);
        model.Add(A, 3);
        Assert.Null(model.Difference([new(A, [1, 2, 3])]));
        Assert.NotNull(model.Difference([new(A, [1, 2, 3]), new(Other, [9])]));
    }

    [Theory]
    [InlineData("group", "group", 0, new int[0], true)]
    [InlineData("group", "group", 0, new[] { 1 }, true)]
    [InlineData("group", "group", 0, new[] { 3 }, false)]
    [InlineData("other", "group", 0, new int[0], false)]
    [InlineData("group.1", "group.2", 0, new int[0], false)]
    [InlineData("group.1", "group.1", 2, new[] { 3 }, true)]
    [InlineData("group.1", "group.1", 1, new[] { 3 }, false)]
    public void Events_may_be_gone_only_in_a_named_group_until_the_reader_has_passed_the_promotion(
        string warnedOf, string goneIn, int shard, int[] received, bool isExplained)
    {
        WriteAroundPromotion(warnedOf);
        var model = new ReadModel(_run, _run.Log, "reader");
        Array.ForEach(received, value => model.Add(A, value, shard));
        var start = model.StartAfter(new SmrEventsGoneException(goneIn, after: 0, firstLeft: 3), hasShortRetention: false);
        Assert.Equal(isExplained ? ReaderStart.AfterPromotion : ReaderStart.FirstEvent, start);
    }

    private void WriteAroundPromotion(string warnedOf)
    {
        Write(A, 1);
        Write(A, 2);
        _run.Forks = [new Fork(ForkKind.Promotion, _run.Tick()) { EndedAt = _run.Tick(), MayLackEvents = { warnedOf } }];
        Write(A, 3);
        Write(A, 4);
    }

    private void Write(ListId list, int value)
    {
        _run.Tick();
        _run.Log.Answered(_run.Log.Sent(new Operation("append", [new Step(list, value)]), "n1"), new Answer(SmrOutcome.Done));
    }
}
