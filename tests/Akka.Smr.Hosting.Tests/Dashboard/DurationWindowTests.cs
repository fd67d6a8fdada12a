using Akka.Smr.Hosting.Dashboard.Monitoring;
using Xunit;

namespace Akka.Smr.Hosting.Tests.Dashboard;

/// <summary>Tests the statistics over the last minute.</summary>
public class DurationWindowTests
{
    private readonly Clock _clock = new();

    [Fact]
    public void Quantiles_are_accurate_to_10_percent()
    {
        var window = new DurationWindow(_clock);
        Assert.Null(window.Read());
        for (var i = 1; i <= 1000; i++)
            window.Add(i / 1000.0);
        var read = window.Read()!;
        Assert.Equal(1000, read.Count);
        Assert.InRange(read.MedianMs, 450, 550);
        Assert.InRange(read.P99Ms, 890, 1090);
    }

    [Fact]
    public void Samples_older_than_a_minute_are_dropped()
    {
        var window = new DurationWindow(_clock);
        window.Add(0.001);
        _clock.Now += TimeSpan.FromSeconds(50);
        window.Add(1);
        Assert.Equal(2, window.Read()!.Count);
        _clock.Now += TimeSpan.FromSeconds(15);
        Assert.Equal(1, window.Read()!.Count);
        _clock.Now += TimeSpan.FromMinutes(10);
        Assert.Null(window.Read());
    }

    [Fact]
    public void Commit_rate_ignores_the_index_jump_after_a_replica_restart_or_a_recovery()
    {
        var traffic = new GroupStatistics(_clock);
        foreach (var index in new[] { 100, 150, 0, 5000, 5010, 1_800_000_000_000_000 })
        {
            traffic.Committed(index);
            _clock.Now += TimeSpan.FromSeconds(1);
        }

        Assert.Equal([50, 10], traffic.Read().CommitsPerSecond);
    }

    private sealed class Clock : TimeProvider
    {
        public TimeSpan Now { get; set; } = TimeSpan.FromDays(1);

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Now.Ticks;
    }
}
