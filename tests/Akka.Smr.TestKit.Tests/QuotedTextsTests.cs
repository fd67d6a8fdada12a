using Akka.Smr.Model.Health;
using Xunit;

namespace Akka.Smr.TestKit.Tests;

public sealed class QuotedTextsTests
{
    private const string Defect = "The file 7.segment is corrupt, and has data of ann@example.com.";

    [Theory]
    [InlineData(Defect, null, "The replica is repairing its storage.")]
    [InlineData(null, Defect, "Its storage has corrupt data.")]
    public void Health_description_of_a_corrupt_file_names_no_persistence_id(string? repair, string? corruption, string summary)
    {
        var storage = new SmrStorageStatus { Repair = repair, Corruption = corruption };
        var status = new GroupStatus { Group = "g", Node = "n1", Role = "Follower", Members = [], Storage = storage };

        Assert.Equal($"{summary} {QuotedTexts.Omitted}", status.WithoutQuotations().Warning());
    }
}
