using Akka.Pattern;
using Akka.Smr.Storage.Journal;
using Xunit;

namespace Akka.Smr.Tests.Journal;

public sealed class RecoveryFailureClassifierTests
{
    [Fact]
    public void Corruption_that_has_opened_the_circuit_breaker_is_not_attributed_to_another_journal()
    {
        var corruption = new InvalidDataException("The checksum is wrong.");

        Assert.IsType<JournalCorrupt>(RecoveryFailureClassifier.Of(new IOException("The read has failed.", corruption), "a"));
        Assert.IsType<JournalFailed>(RecoveryFailureClassifier.Of(new OpenCircuitException(corruption), "b"));
    }
}
