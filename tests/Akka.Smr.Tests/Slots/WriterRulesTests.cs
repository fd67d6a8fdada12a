using Akka.Smr.Storage.Slots;
using Akka.Smr.Storage.Slots.Writing;
using Xunit;

namespace Akka.Smr.Tests.Slots;

/// <summary>Tests the pure rules of a slot's writer.</summary>
public sealed class WriterRulesTests
{
    private const long First = 2 * StoredClaim.Positions;

    private static readonly SlotClaim Claim = new(1, "till-1", "a", Process: 7);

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
