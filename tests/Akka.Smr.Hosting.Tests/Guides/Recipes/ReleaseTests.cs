using Akka.Smr.TestKit;
using Xunit;

namespace Cards.Deployed;

public sealed class ReleaseTests
{
    [Fact]
    public void Stored_types_have_no_breaking_change() => StoredTypesCheck.Of<Card>("Card.types");
}
