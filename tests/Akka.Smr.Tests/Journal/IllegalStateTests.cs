using Akka.Actor;
using Akka.Pattern;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Smr.Storage.Journal;
using Xunit;

namespace Akka.Smr.Tests.Journal;

/// <summary>Tests which <see cref="IllegalStateException"/> of a recovery is evidence of two writers.</summary>
public sealed class IllegalStateTests : ActorSystemTest
{
    [Theory]
    [InlineData("1a 2b 3a")]
    [InlineData("2a 1a")]
    [InlineData("1a 2a 2b")]
    public void Failure_of_the_replay_filter_means_two_writers(string events)
    {
        var filter = Sys.ActorOf(ReplayFilter.Props(TestActor, ReplayFilterMode.Fail, 100, 10, false));
        foreach (var one in events.Split(' '))
            filter.Tell(new ReplayedMessage(new Persistent("event", one[0] - '0', "id", writerGuid: one[1..])));

        var failure = FishForMessage<ReplayMessagesFailure>(static _ => true);

        var corrupt = Assert.IsType<JournalCorrupt>(RecoveryFailureClassifier.Of(failure.Cause, "id"));
        Assert.True(corrupt.HasOtherWriter);
        Assert.Contains("replay-filter.mode = off", corrupt.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void Stopped_materializer_is_a_failure_that_may_pass() => Assert.IsType<JournalFailed>(RecoveryFailureClassifier.Of(
        new IllegalStateException("Trying to materialize stream after materializer has been shutdown"), "id"));
}
