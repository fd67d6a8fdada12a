using Akka.Smr.Storage.Slots;
using Akka.Smr.Storage.Slots.Writing;
using Xunit;

namespace Akka.Smr.Tests.Slots;

/// <summary>Tests the pure rules of a slot's writer.</summary>
public sealed class WriterRulesTests
{
    private const long First = 2 * StoredClaim.Positions;

    private static readonly SlotView Unused = new(2, null);
    private static readonly SlotClaim Claim = new(1, "till-1", "a", Process: 7);

    [Fact]
    public void New_group_has_writers_from_the_start() => Assert.True(WriterRules.IsDue([Unused], owners: [], level: 0));

    [Fact]
    public void Members_that_opt_in_wait_for_the_level() => Assert.False(WriterRules.IsDue([Unused], ["n1"], level: 0));

    [Theory]
    [InlineData(0, false, false)]
    [InlineData(9, false, false)]
    [InlineData(10, false, true)]
    [InlineData(0, true, true)]
    public void Used_slots_get_writers_at_level_10_or_after_the_first_one(int level, bool hasWriter, bool isDue) =>
        Assert.Equal(isDue, WriterRules.IsDue([new SlotView(1, Claim with { HasWriter = hasWriter }), Unused], owners: [], level));

    [Theory]
    [InlineData(First + 5, nameof(PositionFinding.Unchanged))]
    [InlineData(First + 6, nameof(PositionFinding.Raised))]
    [InlineData(First + 9, nameof(PositionFinding.Raised))]
    [InlineData(First + 4, nameof(PositionFinding.Behind))]
    [InlineData(First - 1, nameof(PositionFinding.Gone))]
    [InlineData(First + StoredClaim.Positions, nameof(PositionFinding.Gone))]
    [InlineData(null, nameof(PositionFinding.Gone))]
    public void Position_shows_what_has_landed(long? found, string finding) =>
        Assert.Equal(finding, $"{WriterRules.Judge(claim: 2, confirmed: First + 5, found)}");

    [Theory]
    [InlineData(false, "claim 1\ntill-1\na\n7")]
    [InlineData(true, "claim 2\ntill-1\na\n7")]
    public void Claim_with_a_writer_has_its_own_format(bool hasWriter, string text)
    {
        var claim = Claim with { HasWriter = hasWriter };

        var stored = SlotRecords.Of(claim);

        Assert.Equal(text, System.Text.Encoding.UTF8.GetString(stored.Bytes.Span));
        Assert.Equal(claim, SlotRecords.ReadClaim(1, stored));
    }
}
