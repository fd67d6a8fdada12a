using Akka.Smr.Model.Settings;
using Xunit;

namespace Akka.Smr.Tests.Settings;

/// <summary>Tests that the default log limits depend on the available memory.</summary>
public class MemoryShareTests
{
    private const long MiB = 1 << 20;

    [Theory]
    [InlineData(24L << 30, 256, 64)]
    [InlineData(2L << 30, 256, 64)]
    [InlineData(192 * MiB, 24, 6)]
    [InlineData(1 * MiB, 1, 1)]
    public void The_bounds_follow_the_memory(long available, long log, long part)
    {
        var share = new MemoryDefaults(available);
        Assert.Equal((log * MiB, part * MiB), (share.LogBytes, share.PartBytes));
    }

    [Fact]
    public void What_exceeds_the_memory_is_warned_of_with_the_keys_that_would_help()
    {
        var settings = new GroupSettings { Name = "g" };
        Assert.Null(new MemoryDefaults(768 * MiB).ComplaintAbout(settings));

        var complaint = new MemoryDefaults(767 * MiB).ComplaintAbout(settings);

        Assert.Contains("akka.smr.groups.g: raft.max-log-bytes = 268435456", complaint, StringComparison.Ordinal);
        Assert.Contains("max-pending-bytes", complaint, StringComparison.Ordinal);
        Assert.Contains("sessions.max-reply-bytes", complaint, StringComparison.Ordinal);
    }

    [Fact]
    public void A_container_of_256_MiB_needs_no_warning()
    {
        var share = new MemoryDefaults(192 * MiB);
        var settings = new GroupSettings { Name = "g", MaxPendingBytes = share.PartBytes };
        Assert.Null(share.ComplaintAbout(settings with { Raft = settings.Raft with { MaxLogBytes = share.LogBytes } }));
    }
}
