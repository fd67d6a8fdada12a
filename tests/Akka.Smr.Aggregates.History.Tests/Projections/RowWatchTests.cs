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

    private async Task<double> Read(long token, int second)
    {
        var now = TimeSpan.FromSeconds(second);
        await _watch.Read(() => Task.FromResult(ProjectionRow.Unused with { Token = token }), () => now);
        return _watch.UnchangedAt(now).TotalSeconds;
    }
}
