using Xunit;

namespace Akka.Smr.Explorers.Slots;

/// <summary>Bounded model checking of the claims and the fence of slots.</summary>
public sealed class SlotSliceTests
{
    private static readonly StateCounts Counts = new("tests/Akka.Smr.Explorers/Slots");

    [Fact]
    public void Claims_of_nodes_without_names() =>
        Counts.RequireAtLeast(nameof(Claims_of_nodes_without_names), new ClaimModel(default, []).Explore());

    [Fact]
    public void Claims_of_two_nodes_with_one_name() => Counts.RequireAtLeast(
        nameof(Claims_of_two_nodes_with_one_name), new ClaimModel(new Three<string?>("g-2", "g-2", null), ["g-2", "g-1"]).Explore());

    [Fact]
    public void Fence_of_three_holders() => Counts.RequireAtLeast(
        nameof(Fence_of_three_holders),
        FenceModel.Explore(new(new(Writes: 1, Reads: 2), new(Writes: 2, Reads: 2), new(Writes: 1, Reads: 0))));

    [Theory]
    [InlineData("Reads_of_the_leader", 0)]
    [InlineData("Reads_of_a_follower", 1)]
    public void Delegated_check_confirms_no_stale_read(string slice, int reader)
    {
        var model = new ReadCheckModel(reader);

        Counts.RequireAtLeast(slice, model.Explore());

        Assert.True(model.HasAnswered);
    }

    [Theory]
    [InlineData(ReadCheckMistake.ConfirmationsIgnoreClaims)]
    [InlineData(ReadCheckMistake.ResponsesDoNotWait)]
    [InlineData(ReadCheckMistake.ChangedClaimsAreIgnored)]
    [InlineData(ReadCheckMistake.EarlierCheckCounts)]
    [InlineData(ReadCheckMistake.ReaderIgnoresOwnClaim)]
    public void Mistake_in_the_delegated_check_gives_a_stale_read(ReadCheckMistake mistake) => Assert.All(
        [0, 1], reader => Assert.Throws<SafetyViolationException>(() => new ReadCheckModel(reader, mistake).Explore()));
}
