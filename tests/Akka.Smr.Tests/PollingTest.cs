using Akka.Configuration;

namespace Akka.Smr.Tests;

/// <summary>Base class for tests that poll with long timeouts. Akka.NET's own interval is a tenth of the timeout.</summary>
public abstract class PollingTest(Config config) : Akka.TestKit.Xunit2.TestKit(config)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(20);

    /// <summary>Polls until the condition is true.</summary>
    protected void AwaitCondition(Func<bool> condition, TimeSpan? timeout = null) => AwaitCondition(condition, timeout, Interval);
}
