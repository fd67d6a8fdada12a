using Akka.Configuration;
using Akka.Event;
using Akka.Smr.Coordination.Leases;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Leases;

/// <summary>Tests the start-up probe, which logs why a node would be unable to acquire a lease.</summary>
[Hazard(76)]
public sealed class LeaseStartupProbeTests
{
    private static readonly LeaseTimes Times = new(
        TimeSpan.FromSeconds(12), TimeSpan.FromSeconds(3), TimeSpan.FromSeconds(8), TimeSpan.FromSeconds(2));

    private readonly ManualTime _time = new();
    private readonly RecordingLogAdapter _log = new();
    private readonly FakeGroup _group;

    public LeaseStartupProbeTests() => _group = new FakeGroup(_time);

    [Fact]
    public async Task Successful_probe_logs_nothing_and_closes_its_session()
    {
        await Try();

        Assert.Empty(_log.Lines);
        Assert.True(Assert.Single(_group.Sessions).IsClosed);
    }

    [Fact]
    public async Task Configuration_error_is_logged_immediately()
    {
        _group.Before = _ => throw new ConfigurationException("There is no group by the name of coordination.");

        await Try();

        var (level, text) = Assert.Single(_log.Lines);
        Assert.Equal(LogLevel.ErrorLevel, level);
        Assert.Contains("no group by the name", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Probe_at_a_standby_warns_once_and_names_the_setting()
    {
        _group.Before = _ => throw new SmrRejectedException(SmrRejection.NotPrimary, "This site is the standby.");

        await Try();

        Assert.Contains("akka.smr.site.local-groups", Assert.Single(_log.Lines).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Probe_logs_warnings_until_the_group_responds()
    {
        _group.Before = FakeGroup.NoLeader;
        var trying = Try();
        _time.Advance(TimeSpan.FromSeconds(29));
        Assert.Empty(_log.Lines);

        _time.Advance(TimeSpan.FromSeconds(2));
        var (level, text) = Assert.Single(_log.Lines);
        Assert.Equal(LogLevel.WarningLevel, level);
        Assert.Contains("Nobody leads.", text, StringComparison.Ordinal);
        _time.Advance(TimeSpan.FromMinutes(5));
        Assert.Equal(2, _log.Lines.Count);

        _group.Before = _ => Task.CompletedTask;
        _time.Advance(TimeSpan.FromSeconds(1));
        await trying;
        Assert.Equal(LogLevel.InfoLevel, _log.Lines[^1].Level);
    }

    [Fact]
    public async Task Probe_stops_when_the_node_shuts_down()
    {
        using var node = new CancellationTokenSource();
        _group.Before = FakeGroup.NoLeader;
        var trying = new LeaseStartupProbe(_group, Times, _log, _time).Run(node.Token);

        await node.CancelAsync();

        await trying;
    }

    private Task Try() => new LeaseStartupProbe(_group, Times, _log, _time).Run(CancellationToken.None);
}
