using Akka.Smr.Aggregates.Projections;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests.Projections;

public sealed class RowWatchTests
{
    private readonly RowWatch _watch = new(takeoverAfter: TimeSpan.FromSeconds(10));

    [Fact]
    public async Task Each_write_starts_the_wait_again()
    {
        Assert.Equal(0, await Read(token: 1, second: 100));
        Assert.Equal(3, await Read(token: 1, second: 103));
        Assert.Equal(0, await Read(token: 2, second: 104));
    }

    [Fact]
    public async Task Row_that_has_changed_during_an_outage_leaves_its_runner_half_the_time()
    {
        await Read(token: 2, second: 100);
        await Assert.ThrowsAsync<IOException>(() => _watch.Read(static () => throw new IOException(), static () => TimeSpan.Zero));
        Assert.True(_watch.IsUnread);

        Assert.Equal(5, await Read(token: 1, second: 130));
        Assert.Equal(0, await Read(token: 3, second: 131));
    }

    [Fact]
    public async Task Only_a_further_check_of_the_row_starts_the_wait_again()
    {
        await Read(token: 1, second: 100);
        Assert.Equal([1, 0, 1, 0, 1], new[] { 0, 1, 1, 2, 1 }.Select((count, step) => Check(count, second: 101 + step)));

        await Read(token: 2, second: 110);
        Assert.Equal(0, Check(count: 1, second: 113));
    }

    private double Check(long count, int second)
    {
        _watch.OnChecks(count, TimeSpan.FromSeconds(second));
        return _watch.UnchangedAt(TimeSpan.FromSeconds(second)).TotalSeconds;
    }

    private async Task<double> Read(long token, int second)
    {
        var now = TimeSpan.FromSeconds(second);
        await _watch.Read(() => Task.FromResult(ProjectionRow.Unused with { Token = token }), () => now);
        return _watch.UnchangedAt(now).TotalSeconds;
    }
}
