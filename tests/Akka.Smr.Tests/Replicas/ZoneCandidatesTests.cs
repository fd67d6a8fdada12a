using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Replicas.Zones;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Tests the interruptions of a member's fitness that no single report shows.</summary>
public sealed class ZoneCandidatesTests
{
    private readonly ZoneCandidates _candidates = new("a", maxSilence: Seconds(3));

    [Fact]
    public void Restart_between_two_reports_starts_the_delay_again()
    {
        Assert.Equal(Seconds(0), Report(at: 10, uptime: 100));
        Assert.Equal(Seconds(2), Report(at: 12, uptime: 102));
        Assert.Equal(Seconds(1), Report(at: 14, uptime: 1));
    }

    [Fact]
    public void Silence_starts_the_delay_again()
    {
        Report(at: 10, uptime: 100);

        Assert.Null(_candidates.FitFor(Identity.None, Seconds(14)));
        Assert.Equal(Seconds(0), Report(at: 14, uptime: 104));
    }

    private static TimeSpan Seconds(int count) => TimeSpan.FromSeconds(count);

    private TimeSpan? Report(int at, int uptime)
    {
        var report = new ZoneReport(Identity.None, "a", "a") { MayLead = true, Term = 1, Uptime = Seconds(uptime) };
        _candidates.Record(Identity.None, report, term: 1, recentCommit: 0, Seconds(at));
        return _candidates.FitFor(Identity.None, Seconds(at));
    }
}
