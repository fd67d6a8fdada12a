using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Etcd.Watches;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;
using Xunit;
using Change = Akka.Smr.Coordination.Protos.Event;

namespace Akka.Smr.Coordination.Etcd.Tests.Watches;

[Trait("Category", "Quick")]
public class FragmentsTests
{
    [Fact]
    public void Fragments_respect_the_size_limit_and_all_but_the_last_are_flagged()
    {
        var whole = Answer(Enumerable.Repeat(1000, 10));
        var parts = Fragments.Of(whole, 3200).ToList();

        Assert.Equal([3, 3, 3, 1], parts.Select(static part => part.Events.Count));
        Assert.Equal([true, true, true, false], parts.Select(static part => part.Fragment));
        Assert.All(parts, static part => Assert.True(part.CalculateSize() <= 3200));
        Assert.All(parts, static part => Assert.Equal((7, 5), (part.WatchId, part.Header.Revision)));
        Assert.Equal(whole.Events, parts.SelectMany(static part => part.Events));
    }

    [Fact]
    public void Small_response_is_not_fragmented()
    {
        var whole = Answer([100, 100]);
        Assert.Same(whole, Assert.Single(Fragments.Of(whole, 3000)));
    }

    [Fact]
    public void Event_is_never_split()
    {
        var parts = Fragments.Of(Answer([10, 5000, 10]), 1000).ToList();
        Assert.Equal([1, 1, 1], parts.Select(static part => part.Events.Count));
    }

    private static WatchResponse Answer(IEnumerable<int> sizes) => new()
    {
        WatchId = 7,
        Header = new ResponseHeader { Revision = 5 },
        Events =
            { sizes.Select(static (size, i) => new Change { Kv = new KeyValue { ModRevision = i, Value = ByteString.CopyFrom(new byte[size]) } }) },
    };
}
