using Akka.Smr.Aggregates.Definitions;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Rebuilds;

public sealed class EventHashTests
{
    [Fact]
    public void Stored_hash_never_changes() =>
        Assert.Equal(0x46F8242BA46FB5BCUL, EventHash.Add(EventHash.Add(EventHash.Empty, 1, "first event"u8), 2, []));

    [Fact]
    public void Hash_depends_on_every_bit_and_on_the_length_time_and_order_of_events()
    {
        List<(long Time, byte[] Body)> events = [(2, new byte[19]), .. Enumerable.Range(0, 20).Select(static size => (1L, new byte[size]))];
        for (var bit = 0; bit < 8 * 19; bit++)
        {
            events.Add((1, new byte[19]));
            events[^1].Body[bit / 8] = (byte)(1 << (bit % 8));
        }

        var hashes =
            from first in events
            from second in events
            select EventHash.Add(EventHash.Add(EventHash.Empty, first.Time, first.Body), second.Time, second.Body);

        Assert.Equal(events.Count * events.Count, hashes.Distinct().Count());
    }

    [Theory]
    [InlineData(EventHash.None)]
    [InlineData(EventHash.FromSnapshot)]
    public void Later_events_do_not_give_an_aggregate_a_hash(ulong reserved) => Assert.Equal(reserved, EventHash.Add(reserved, 1, [1]));
}
