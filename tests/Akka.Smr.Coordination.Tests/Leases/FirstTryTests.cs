using Akka.Configuration;
using Akka.Event;
using Akka.Smr.Coordination.Leases;
using Akka.Smr.Raft.Tests;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Leases;

/// <summary>Tests the start-up probe, which logs why a node would be unable to acquire a lease.</summary>
[Hazard(76)]
public sealed class FirstTryTests
{
    private static readonly LeaseTimes Times = new(TimeSpan.FromSeconds(12), TimeSpan.FromSeconds(3), TimeSpan.FromSeconds(8), TimeSpan.FromSeconds(2));

    private readonly ManualTime _time = new();
    private readonly Notes _notes = new();
    private readonly FakeGroup _group;

    public FirstTryTests() => _group = new FakeGroup(_time);

    [Fact]
    public async Task If_it_works_there_is_nothing_to_say_and_nothing_is_left()
    {
        await Try();

        Assert.Empty(_notes.Lines);
        Assert.True(Assert.Single(_group.Sessions).IsClosed);
    }

    [Fact]
    public async Task A_wrong_setting_is_an_error_at_once()
    {
        _group.Before = _ => throw new ConfigurationException("There is no group by the name of coordination.");

        await Try();

        var (level, text) = Assert.Single(_notes.Lines);
        Assert.Equal(LogLevel.ErrorLevel, level);
        Assert.Contains("no group by the name", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_group_that_does_not_answer_is_warned_of_until_it_does()
    {
        _group.Before = FakeGroup.NoLeader;
        var trying = Try();
        _time.Pass(TimeSpan.FromSeconds(29));
        Assert.Empty(_notes.Lines);

        _time.Pass(TimeSpan.FromSeconds(2));
        var (level, text) = Assert.Single(_notes.Lines);
        Assert.Equal(LogLevel.WarningLevel, level);
        Assert.Contains("Nobody leads.", text, StringComparison.Ordinal);
        _time.Pass(TimeSpan.FromMinutes(5));
        Assert.Equal(2, _notes.Lines.Count);

        _group.Before = _ => Task.CompletedTask;
        _time.Pass(TimeSpan.FromSeconds(1));
        await trying;
        Assert.Equal(LogLevel.InfoLevel, _notes.Lines[^1].Level);
    }

    [Fact]
    public async Task It_ends_with_the_node()
    {
        using var node = new CancellationTokenSource();
        _group.Before = FakeGroup.NoLeader;
        var trying = new LeaseStartupProbe(_group, Times, _notes, _time).Run(node.Token);

        await node.CancelAsync();

        await trying;
    }

    private Task Try() => new LeaseStartupProbe(_group, Times, _notes, _time).Run(CancellationToken.None);
}
