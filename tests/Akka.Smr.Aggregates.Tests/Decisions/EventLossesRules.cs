using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Extensibility;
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

        Assert.True(IsRead(new Declared(1)));
        Assert.True(IsRead(new Former(1)));
        if (restriction == "on")
        {
            var refused = Assert.Throws<SerializationException>(() => IsRead(new Undeclared(1)));
            Assert.Contains("allowed-payload-types", refused.Message, StringComparison.Ordinal);
        }
        else
        {
            Assert.True(IsRead(new Undeclared(1)));
        }

        bool IsRead(object happened) =>
            EventLosses.IsReadWhole(system.Serialization, EntityMessages.Encode(system.Serialization, happened), [typeof(Declared)]);
    }

    internal sealed record Declared(int Count);

    internal sealed record Former(int Count) : IFormerEvent
    {
        public object Today() => new Declared(Count);
    }

    internal sealed record Undeclared(int Count);
}
