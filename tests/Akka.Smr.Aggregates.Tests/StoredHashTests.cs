using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol.Keys;
using Xunit;

namespace Akka.Smr.Aggregates.Tests;

/// <summary>Pins the hashes of ids that are stored. The expected values are the results of version 1.4.0.</summary>
public sealed class StoredHashTests
{
    [Theory]
    [InlineData("order-17", 1, 927, 9020402768583905518UL)]
    [InlineData("Zürich 東京 \U0001F600", 1, 371, 2530919175567710203UL)]
    [InlineData("x", 300, 345, 372847128541728821UL)]
    public void Id_keeps_its_slice_and_the_subject_of_its_keys(string part, int repeats, int slice, ulong subject)
    {
        var id = string.Concat(Enumerable.Repeat(part, repeats));

        Assert.Equal(slice, Slices.Of(id));
        Assert.Equal(subject, RequestKey.SubjectOf(id));
    }
}
