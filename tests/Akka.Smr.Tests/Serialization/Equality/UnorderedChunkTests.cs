using System.Text;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Xunit;

namespace Akka.Smr.Tests.Serialization.Equality;

public sealed class UnorderedChunkTests
{
    [Theory]
    [InlineData(true, "b2a1", "c3", true)]
    [InlineData(true, "a1b3", "c3", false)]
    [InlineData(true, "a1c3", "b2", false)]
    [InlineData(false, "b2a1", "c3", false)]
    [InlineData(false, "a1b2", "c3", true)]
    public void Chunk_accepts_another_order_only_within_the_payloads_of_a_marked_chunk(
        bool ignoresOrder, string first, string second, bool isAccepted)
    {
        var saved = FeedCodec.Write(FeedState.Empty with { Open = Of("a1b2") with { IgnoresOrder = ignoresOrder } });
        var own = FeedCodec.ReadState(saved).Open.Add("c3"u8, 0, 0).Close().Chunk;

        var other = Of(first).Add(Encoding.UTF8.GetBytes(second), 0, 0).Close();

        Assert.Equal(isAccepted, own.Describes(other.Events.Span));
        Assert.Equal(isAccepted, FeedState.Empty.WithClosed(own).Identify(other, mayHaveStubs: false) is not null);
    }

    private static OpenChunk Of(string payload) => FeedState.Empty.Open.Add(Encoding.UTF8.GetBytes(payload), 0, 0);
}
