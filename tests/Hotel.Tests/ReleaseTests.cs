using Akka.Smr.TestKit;
using Xunit;

namespace Hotel.Tests;

/// <summary>Fails if a change to a stored type is not safe to deploy. The files beside this one record the deployed types.</summary>
public sealed class ReleaseTests
{
    [Fact]
    public void Stored_types_have_no_breaking_change()
    {
        StoredTypesCheck.Of<Guest>("Guest.types", results: [typeof(Missing)]);
        StoredTypesCheck.Of<Stay>("Stay.types", results: [typeof(Missing)]);
        StoredTypesCheck.Of<GroupCheckout>("GroupCheckout.types");
    }
}
