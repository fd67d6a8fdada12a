using Akka.Smr.Raft.Log;
using Akka.Smr.Replicas;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Tests that digests are compared only at equal indexes, and that the diverging member is reported.</summary>
[Hazard(59)]
public class DivergenceDetectorTests
{
    private readonly DivergenceDetector _detector = new();

    [Fact]
    public void Equal_digests_report_no_divergence()
    {
        Assert.Empty(Report(100, "n1", 1));
        Assert.Empty(Report(100, "n2", 1));
        Assert.Empty(Report(100, "n3", 1));
    }

    [Fact]
    public void Minority_of_one_in_three_is_reported()
    {
        Report(100, "n1", 1);
        Report(100, "n2", 2);

        Assert.Equal(["n2"], Report(100, "n3", 1));
    }

    [Fact]
    public void Both_of_two_differing_members_are_reported()
    {
        Report(100, "n1", 1);

        Assert.Equal(["n1", "n2"], Report(100, "n2", 2));
    }

    [Fact]
    public void Digests_of_other_indexes_are_not_compared()
    {
        Report(100, "n1", 1);

        Assert.Empty(Report(200, "n2", 2));
    }

    [Fact]
    public void Stored_digests_are_bounded_and_the_oldest_are_evicted_first()
    {
        Report(1, "n1", 1);
        for (var index = 2; index <= 100; index++)
            Report(index, "n1", 1);

        Assert.Empty(Report(1, "n2", 2));
        Assert.NotEmpty(Report(100, "n2", 2));
    }

    private IReadOnlyList<string> Report(long index, string member, byte digest) => _detector.Record(new LogIndex(index), member, [digest]);
}
