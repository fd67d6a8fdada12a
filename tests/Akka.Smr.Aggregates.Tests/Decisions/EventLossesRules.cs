using System.Runtime.Serialization;
using System.Text;
using Akka.Actor;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Extensibility;
using Akka.Smr.Values.Json.Evolution;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Decisions;

public sealed class EventLossesRules
{
    [Theory]
    [InlineData("off")]
    [InlineData("on")]
    public void Check_of_an_event_obeys_the_restriction_of_payload_types(string restriction)
    {
        using var system = ActorSystem.Create("losses", $"akka {{ loglevel = OFF, smr.restrict-payload-types = {restriction} }}");

        Assert.True(Check(new Declared(1)) is true);
        Assert.True(Check(new Former(1)) is true);
        Assert.Equal(restriction == "on" ? 0 : (object)true, Check(new Undeclared(1)));

        if (restriction == "on")
        {
            var refused = Assert.Throws<SerializationException>(() => Check(new Undeclared(1), takesCount: false));
            Assert.Contains("allowed-payload-types", refused.Message, StringComparison.Ordinal);
        }

        object Check(object happened, bool takesCount = true) => EventLosses.Check(
            system.Serialization,
            new CheckEvent(EntityMessages.Encode(system.Serialization, happened)) { TakesCount = takesCount },
            [typeof(Declared)]);
    }

    [Theory]
    [InlineData("", "", 0)]
    [InlineData("\"Count\":", "\"Amount\":", 1)]
    [InlineData("\"Count\":", "\"Unset\":0,\"Count\":", 0)]
    [InlineData("+Undeclared", "+Missing", 1)]
    [InlineData("+Basket", "+Missing", 1)]
    public void Check_of_a_forbidden_type_counts_the_unknown_names_and_creates_nothing(string stored, string replacement, int unknown)
    {
        using var system = ActorSystem.Create("losses", "akka { loglevel = OFF, smr.restrict-payload-types = on }");
        var json = Encoding.UTF8.GetString(EntityMessages.Encode(system.Serialization, new Basket([new Undeclared(1), new Undeclared(2)])));
        var body = Encoding.UTF8.GetBytes(stored.Length == 0 ? json : json.Replace(stored, replacement, StringComparison.Ordinal));
        var query = new CheckEvent(body) { TakesCount = true };
        var created = Basket.Created;

        Assert.Equal(unknown, UnknownNames.CountIn(system.Serialization, body));
        Assert.Equal(stored == "+Basket" ? false : (object)unknown, EventLosses.Check(system.Serialization, query, [typeof(Declared)]));
        Assert.Equal(created, Basket.Created);
    }

    internal sealed class Basket
    {
        public Basket(List<object> items)
        {
            Items = items;
            Created++;
        }

        public static int Created { get; private set; }

        public List<object> Items { get; }
    }

    internal sealed record Declared(int Count);

    internal sealed record Former(int Count) : IFormerEvent
    {
        public object Today() => new Declared(Count);
    }

    internal sealed record Undeclared(int Count);
}
