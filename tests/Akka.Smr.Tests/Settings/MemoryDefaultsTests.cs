using Akka.Smr.Model.Settings;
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
        Assert.Null(new MemoryDefaults(768 * MiB).WarningFor(settings));

        var warning = new MemoryDefaults(767 * MiB).WarningFor(settings);

        Assert.Contains("akka.smr.groups.g: raft.max-log-bytes = 268435456", warning, StringComparison.Ordinal);
        Assert.Contains("max-pending-bytes", warning, StringComparison.Ordinal);
        Assert.Contains("sessions.max-reply-bytes", warning, StringComparison.Ordinal);
    }

    [Fact]
    public void A_container_of_256_MiB_needs_no_warning()
    {
        var defaults = new MemoryDefaults(192 * MiB);
        var settings = new GroupSettings { Name = "g", MaxPendingBytes = defaults.PartBytes };
        Assert.Null(defaults.WarningFor(settings with { Raft = settings.Raft with { MaxLogBytes = defaults.LogBytes } }));
    }
}
