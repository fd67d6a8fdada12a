using Akka.Smr.Calls;

namespace Akka.Smr.Aggregates.Testing;

/// <summary>Typed calls in an <see cref="AggregateTest"/>.</summary>
public static class AggregateTestExtensions
{
    // An overload would make an application's cref="AggregateTest.When" ambiguous.

    /// <summary>
    /// Like <see cref="AggregateTest.When"/>, but runs the command as <see cref="AggregateClient"/> sends it, with an expected version, a
    /// key or metadata.
    /// </summary>
    /// <param name="test">The test.</param>
    /// <param name="command">The command.</param>
    /// <param name="options">The options of the call.</param>
    public static AggregateOutcome When(this AggregateTest test, object command, AggregateCallOptions options)
    {
        ArgumentNullException.ThrowIfNull(test);
        return test.WhenCalled(command, options);
    }
}
