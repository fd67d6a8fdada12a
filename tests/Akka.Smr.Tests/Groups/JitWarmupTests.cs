using Akka.Smr.Node;
using Xunit;

namespace Akka.Smr.Tests.Groups;

/// <summary>Nothing depends on the JIT warm-up, so only this test would notice if it stopped early.</summary>
public sealed class JitWarmupTests
{
    [Fact]
    public void Warmup_completes_a_command_on_all_members() => Assert.Equal(3, new JitWarmup().Run());
}
