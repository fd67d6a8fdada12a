using System.Collections.Immutable;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Values.Canonical;
using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.Tests.Serialization;

/// <summary>Tests that replicas agree although their types differ by unset members, which they store.</summary>
[Hazard(105)]
public sealed class ComparisonFormTests : ChangedTypesTest
{
    [Theory]
    [InlineData(0, null)]
    [InlineData(0, "\t\"},\\")]
    [InlineData(1, null)]
    public void Unset_members_in_any_position_leave_the_form_unchanged(int count, string? text)
    {
        var before = WriteOutput(ImmutableHashSet.Create(new Before(count, text), new Before(12, null)));
        var after = WriteOutput(ImmutableHashSet.Create(new After(null, count, default, text), new After(null, 12, default, null)));

        Assert.NotEqual(before, after);
        Assert.Equal(Json(ComparisonForm.Of(before.AsMemory())), Json(ComparisonForm.Of(after.AsMemory())));
    }

    [Fact]
    public void Stored_bytes_and_their_form_never_change()
    {
        var stored = WriteOutput(new[] { new Before(0, "a") });

        Assert.EndsWith("[{\t\"Count\":0,\"Text\":\"a\"}]}", Json(stored), StringComparison.Ordinal);
        Assert.EndsWith("[{\"Text\":\"a\"}]}", Json(ComparisonForm.Of(stored.AsMemory())), StringComparison.Ordinal);
    }

    [Fact]
    public void Unpaired_surrogates_are_stored_but_compared_as_an_earlier_version_reads_them()
    {
        var cut = new Before(0, "\ude00 \\uD83D \\\ud83d\ud83d\ude00 \ud83d");
        var replaced = new Before(0, "\ufffd \\uD83D \\\ufffd\ud83d\ude00 \ufffd");

        Assert.Equal(cut, Read(WriteOutput(cut)));
        Assert.Equal(cut, Load<Before>(Save(cut, 4)));
        Assert.Equal(Json(ComparisonForm.Of(WriteOutput(replaced).AsMemory())), Json(ComparisonForm.Of(WriteOutput(cut).AsMemory())));
        using var scope = PayloadSession.Enter(new() { ReadsAsEarlier = true });
        Assert.Equal(replaced, Read(WriteOutput(cut)));
    }

    [Fact]
    public void Feeds_have_the_same_chunks_and_accept_each_others_events()
    {
        var (before, after) = (Publish(new Before(1, "a")), Publish(new After(null, 1, default, "a")));

        Assert.Equal(before.Select(static one => one.Chunk), after.Select(static one => one.Chunk));
        Assert.True(after[1].Events.Length > OpenChunk.MaxBytes);
        Assert.True(before[1].Chunk.Describes(after[1].Events.Span));
        Assert.False(before[1].Chunk.Describes(Publish(new After(null, 2, default, "a"))[1].Events.Span));
    }

    private List<FilledChunk> Publish(object published)
    {
        var (state, closed, payload) = (FeedState.Empty, new List<FilledChunk>(), WriteOutput(published));
        for (var i = 1; closed.Count < 2; i++)
            state = (i % 100 == 0 ? FeedCodec.ReadState(FeedCodec.Write(state)) : state).Add(payload, i, i, closed);
        return closed;
    }

    private byte[] WriteOutput(object value)
    {
        using var rules = PayloadSession.Enter(RulesFor.ComparingReplies());
        return Retype<After, Before>(Write(value, 4));
    }

    public sealed record Before(int Count, string? Text);

    public sealed record After(string? First, int Count, (decimal, DayOfWeek) Middle, string? Text)
    {
        public IReadOnlyList<string> Last { get; init; } = [];
    }
}
