using Akka.Smr.Replicas.Durability;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Tests that a stalled journal write is reported once and eventually treated as failed.</summary>
public class JournalStallDetectorTests
{
    private readonly JournalStallDetector _detector = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(10));

    [Fact]
    [Hazard(48)]
    public void Slow_write_is_reported_once_as_stalled_and_finally_as_failed()
    {
        _detector.Started(3, TimeSpan.FromSeconds(100));

        Assert.Equal(JournalStallDetector.CheckResult.Healthy, CheckAt(100.9));
        Assert.Equal(JournalStallDetector.CheckResult.Stalled, CheckAt(101));
        Assert.Equal(JournalStallDetector.CheckResult.Healthy, CheckAt(105));
        Assert.Equal(JournalStallDetector.CheckResult.TimedOut, CheckAt(110));
        Assert.Equal(3, _detector.InFlight);
    }

    [Fact]
    public void Pause_of_the_process_does_not_count_towards_a_stall()
    {
        _detector.Started(3, TimeSpan.Zero);
        _detector.ScheduleCheck(TimeSpan.Zero);
        Assert.Equal(JournalStallDetector.CheckResult.Healthy, CheckAt(60));

        _detector.ScheduleCheck(TimeSpan.FromSeconds(60));
        Assert.Equal(JournalStallDetector.CheckResult.Stalled, CheckAt(60.5));
    }

    [Fact]
    public void Completed_write_ends_the_stall()
    {
        _detector.Started(3, TimeSpan.Zero);
        CheckAt(2);

        Assert.True(_detector.Finished());
        Assert.False(_detector.IsStalled);
        Assert.Equal(JournalStallDetector.CheckResult.Healthy, CheckAt(200));
    }

    [Fact]
    public void Fast_write_does_not_report_the_end_of_a_stall()
    {
        _detector.Started(3, TimeSpan.Zero);
        Assert.False(_detector.Finished());
    }

    private JournalStallDetector.CheckResult CheckAt(double seconds) => _detector.Check(TimeSpan.FromSeconds(seconds));
}
