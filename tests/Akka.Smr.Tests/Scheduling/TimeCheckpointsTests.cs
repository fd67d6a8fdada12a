using Akka.Smr.StateMachines.Scheduling;
using Xunit;

namespace Akka.Smr.Tests.Scheduling;

/// <summary>The interval at which an idle leader writes the cluster time. All numbers are seconds.</summary>
public sealed class TimeCheckpointsTests
{
    private const long Second = TimeSpan.TicksPerSecond;

    [Theory]
    [InlineData(86_400, 1000, 60, 60)]
    [InlineData(300, 1000, 60, 30)]
    [InlineData(20, 1000, 60, 5)]
    [InlineData(86_400, 20, 60, 20)]
    [InlineData(86_400, 0, 60, 5)]
    [InlineData(86_400, 0, 1, 1)]
    public void The_interval_is_shorter_for_a_near_timer_and_a_new_leader(int remaining, int leading, int setting, int expected)
    {
        var next = TimeCheckpoints.Next(
            5000 * Second, (5000 + remaining) * Second, (5000 - leading) * Second, TimeSpan.FromSeconds(setting));
        Assert.Equal((5000 + expected) * Second, next);
    }

    [Fact]
    public void A_setting_of_zero_disables_checkpoints() => Assert.Equal(long.MaxValue, TimeCheckpoints.Next(0, Second, 0, TimeSpan.Zero));
}
