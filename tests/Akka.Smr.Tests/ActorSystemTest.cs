using Akka.Configuration;

namespace Akka.Smr.Tests;

/// <summary>Base class for tests with an actor system. Akka.TestKit's own timeouts of a few seconds can expire on a busy machine.</summary>
public abstract class ActorSystemTest(Config? config = null) : Akka.TestKit.Xunit2.TestKit(config?.WithFallback(Timeouts) ?? Timeouts)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(20);

    private static Config Timeouts => """
        akka.logger-startup-timeout = 30 s
        akka.test { single-expect-default = 30 s, default-timeout = 30 s, filter-leeway = 30 s, startup-timeout = 30 s }
        """;

    /// <summary>Polls until the condition is true. Akka.NET's own interval is a tenth of the timeout.</summary>
    protected void AwaitCondition(Func<bool> condition, TimeSpan? timeout = null) => AwaitCondition(condition, timeout, Interval);
}
