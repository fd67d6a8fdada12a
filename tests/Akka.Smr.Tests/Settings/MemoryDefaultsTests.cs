using Akka.Smr.Model.Settings;
using Akka.Smr.Node.Validation;
using Xunit;

namespace Akka.Smr.Tests.Settings;

/// <summary>Tests that the default log limits depend on the available memory.</summary>
public class MemoryDefaultsTests
{
    private const long MiB = 1 << 20;

    [Theory]
    [InlineData(24L << 30, 256, 64)]
    [InlineData(2L << 30, 256, 64)]
    [InlineData(192 * MiB, 24, 6)]
    [InlineData(1 * MiB, 1, 1)]
    public void Default_limits_scale_with_available_memory(long available, long log, long part)
    {
        var defaults = new MemoryDefaults(available);
        Assert.Equal((log * MiB, part * MiB), (defaults.LogBytes, defaults.PartBytes));
    }

    [Fact]
    public void Limits_that_exceed_the_memory_cause_a_warning_with_the_relevant_keys()
    {
        var settings = new GroupSettings { Name = "g" };
        settings = settings with { Raft = settings.Raft with { MaxLogBytes = 255 * MiB } };
        Assert.Null(new MemoryDefaults(766 * MiB).WarningFor(settings));

        var warning = new MemoryDefaults(765 * MiB).WarningFor(settings);

        Assert.Contains("akka.smr.groups.g: raft.max-log-bytes = 267386880", warning, StringComparison.Ordinal);
        Assert.Contains("max-pending-bytes", warning, StringComparison.Ordinal);
        Assert.Contains("sessions.max-reply-bytes", warning, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(128, null)]
    [InlineData(96, "akka.smr.groups.g: sessions.max-reply-bytes = 67108864 (the same on all members) may take 67108864 bytes")]
    public void Warning_does_not_advise_to_lower_a_limit_that_the_budget_governs(long heap, string? beginning)
    {
        var defaults = new MemoryDefaults(heap * MiB);
        var (log, part) = (defaults.LogBytes, defaults.PartBytes);
        var settings = new GroupSettings { Name = "g", MaxPendingBytes = part };
        settings = settings with { Raft = settings.Raft with { MaxLogBytes = log, SnapshotAfterBytes = part, TrailingBytes = part } };

        Assert.Equal(beginning, defaults.WarningFor(settings)?[..(beginning?.Length ?? 0)]);
    }

    /// <summary>.NET takes three quarters of a container for its heap.</summary>
    [Theory]
    [InlineData(256, 24)]
    [InlineData(512, 48)]
    [InlineData(1024, 64)]
    public void Defaults_cause_no_warning_in_a_container(long container, int replayRecords)
    {
        var defaults = new MemoryDefaults(container * MiB * 3 / 4);
        var settings = new GroupSettings { Name = "g", MaxPendingBytes = defaults.PartBytes, ReplayRecords = defaults.ReplayRecords };
        settings = settings with { Raft = settings.Raft with { MaxLogBytes = defaults.LogBytes } };

        Assert.Null(defaults.WarningFor(settings));
        Assert.Empty(ActorSystemValidator.Warnings("", settings, usesRemoting: true));
        Assert.Equal(replayRecords, settings.ReplayRecords);
    }
}
