using Akka.Actor;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.Extensibility;
using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.Aggregates.Tests;

/// <summary>Tests where the enum values of aggregates are stored by name.</summary>
[Collection(nameof(OneSystem))]
public sealed class EnumNameTests(OneSystem one)
{
    public enum Status { New, Paid }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void State_is_stored_by_name_and_events_only_in_decisions(bool decides)
    {
        var shard = new InMemoryShard(one.System, Props.Create<Orders>(), new ShardOptions()) { Decides = decides };

        Assert.Null(shard.Run(new AggregateCommand("a", new Pay())).WhyNot);

        Assert.Contains(shard.Save(), part => part.AsSpan().IndexOf("\"Status\":\"Paid\""u8) >= 0);
        var events = shard.Runner.Versions.Current.Commands.ScheduledWork.Feed.State.Open.Events;
        Assert.True(events.Span.IndexOf(decides ? "\"To\":\"Paid\""u8 : "\"To\":1"u8) >= 0);
    }

    [Fact]
    public void Envelope_has_names_only_if_one_node_chooses_its_bytes()
    {
        var envelope = new AggregateCommand("a", new Changed(Status.Paid));

        var chosen = EntityMessages.Encode(one.System.Serialization, envelope);
        var computed = UserPayload.Encode(one.System.Serialization, envelope, PayloadUse.Request, PayloadFormatVersion.Third);

        Assert.True(chosen.AsSpan().EndsWith("\"To\":\"Paid\"}"u8));
        Assert.True(computed.AsSpan().EndsWith("\"To\":1}"u8));
    }

    public sealed record Pay;

    public sealed record Changed(Status To);

    public sealed record Order(Status Status);

    public sealed class Orders : Aggregate<Order>
    {
        public Orders()
        {
            Command<Pay>((_, _) => Persist(new Changed(Status.Paid)));
            Event<Changed>((_, changed) => new Order(changed.To));
        }
    }
}
