using System.Collections.Immutable;
using System.Text;
using Akka.Actor;
using Akka.Smr.Aggregates.Testing;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests;

/// <summary>A reader may wrap an event in a message of its own, and a worker may forward its call to another node.</summary>
[Trait("Category", "Quick")]
public sealed class ForwardedMetadataTests
{
    [Fact]
    public async Task Event_and_effect_call_survive_json_with_and_without_metadata()
    {
        using var system = ActorSystem.Create("shop", "akka { loglevel = OFF, stdout-loglevel = OFF }");
        var none = ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);
        foreach (var metadata in new[] { none, none.Add("user", "ann") })
        {
            var forwarded = new Forwarded(new AggregateEvent("id", 1, new Written("text")) { Metadata = metadata });
            var call = new EffectCall("message", "key", 1) { Metadata = metadata };

            Assert.Equal(metadata.ToList(), Copy(forwarded, metadata.IsEmpty).Happened.Metadata.ToList());
            Assert.Equal(metadata.ToList(), Copy(call, metadata.IsEmpty).Metadata.ToList());
            Assert.Equal(metadata.Count, AggregateTest.Of<Listener>().When(forwarded).Reply);
        }

        await system.Terminate();

        T Copy<T>(T message, bool isAsReleased)
            where T : notnull
        {
            var serializer = system.Serialization.FindSerializerFor(message);
            var bytes = serializer.ToBinary(message);
            Assert.Equal(isAsReleased, !Encoding.UTF8.GetString(bytes).Contains("metadata\":", StringComparison.OrdinalIgnoreCase));
            return serializer.FromBinary<T>(bytes);
        }
    }

    internal sealed record Forwarded(AggregateEvent Happened);

    internal sealed class Listener : Aggregate<int>
    {
        public Listener()
        {
            Command<Forwarded>((_, forwarded) => Persist(forwarded).Reply(count => count));
            Event<Forwarded>((_, forwarded) => forwarded.Happened.Metadata.Count);
        }
    }
}
