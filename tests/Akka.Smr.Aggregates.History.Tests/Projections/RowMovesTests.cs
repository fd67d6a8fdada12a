using Akka.Smr.Aggregates.Projections;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests.Projections;

public sealed class RowMovesTests
{
    private readonly RowMoves _moves = new();

    [Fact]
    public void Moves_are_frequent_from_the_fourth_until_the_row_stays_on_a_page()
    {
        Assert.Equal([false, false, false, false, true, true], Enumerable.Range(0, 6).Select(page => Update(page, times: 60)));
        Assert.False(Update(page: 5, times: 100));
    }

    [Fact]
    public void Occasional_moves_do_not_add_up() => Assert.DoesNotContain(true, Enumerable.Range(0, 9).Select(page => Update(page, 200)));

    private bool Update(int page, int times)
    {
        for (var item = 1; item <= times; item++)
            _moves.Observe($"({page},{item})");
        return _moves.AreFrequent;
    }
}
