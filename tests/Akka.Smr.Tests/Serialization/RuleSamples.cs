using System.Collections.Immutable;
using System.Runtime.ExceptionServices;
using System.Text.Json;
using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Serialization;
using Akka.Smr.Extensibility;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Tests.Serialization;

/// <summary>Values whose bytes depend on the rules of serialization, and are the same in every process.</summary>
public static class RuleSamples
{
    public const string Config = """
        akka.loglevel = OFF
        akka.actor.serializers.envelope = "Akka.Smr.Tests.Serialization.RuleSamples+EnvelopeSerializer, Akka.Smr.Tests"
        akka.actor.serialization-bindings { "Akka.Smr.Tests.Serialization.RuleSamples+Envelope, Akka.Smr.Tests" = envelope }
        """;

    public enum Nesting { Nested, Content, Imported }

    /// <summary>Returns the samples. Append new ones, because their position is their column in <c>PayloadBytes.txt</c>.</summary>
    public static object[] Of(ActorSystem system)
    {
        var (plain, shared) = (new Plain(DayOfWeek.Friday, DayOfWeek.Sunday, null, 0), new List<int> { 1 });
        var hashed = new Box<ImmutableHashSet<int>>([9, 10, 100]);
        var ignoringCase = new Box<HashSet<string>>(new(["b", "a"], StringComparer.OrdinalIgnoreCase));
        var failure = new Box<Exception>(ExceptionDispatchInfo.SetRemoteStackTrace(new DeclinedException("No funds"), "at Bank"));
        var lossy = new Box<SortedSet<int>>(new([1, 2], Comparer<int>.Create(static (one, other) => other - one)));
        return
        [
            plain, new Box<object>(DayOfWeek.Friday), new Defaults(null, 0), hashed,
            new Box<ImmutableDictionary<int, Plain>>(ImmutableDictionary<int, Plain>.Empty.Add(9, plain).Add(10, plain with { Count = 1 })),
            ignoringCase, new Box<SortedSet<int>>(new([1, 2], new Descending())), lossy, failure,
            new Box<Regex>(new("a", RegexOptions.None, TimeSpan.FromSeconds(1))), new Box<JsonElement>(JsonElement.Parse("[1]")),
            new Box<string>("\ud83d"), new Box<List<int>[]>([shared, shared]), new Box<IActorRef>(system.DeadLetters), 7, Chain(70),
            new Envelope(Nesting.Nested, plain, 7), new Envelope(Nesting.Nested, hashed, ignoringCase, failure),
            new Envelope(Nesting.Content, plain, new Envelope(Nesting.Nested, plain), hashed), new Envelope(Nesting.Nested, lossy),
            new Envelope(Nesting.Imported, plain), new Envelope(Nesting.Imported, lossy),
        ];
    }

    private static Link Chain(int length) => new(length, length == 1 ? null : Chain(length - 1));

    public sealed record Plain(DayOfWeek Day, DayOfWeek Zero, string? Note, int Count);

    public sealed record Defaults(string? Currency = "EUR", int Count = 1);

    public sealed record Box<T>(T Value);

    public sealed record Link(int Length, Link? Next);

    public sealed record Envelope(Nesting Nesting, params object[] Parts);

    public sealed class DeclinedException(string message) : Exception(message);

    public sealed class Descending : IComparer<int>
    {
        public int Compare(int x, int y) => y.CompareTo(x);
    }

    /// <summary>Nests payloads in its own, as the serializer of aggregates does.</summary>
    public sealed class EnvelopeSerializer(ExtendedActorSystem system) : Serializer(system)
    {
        public override int Identifier => 7001;

        public override bool IncludeManifest => false;

        public override byte[] ToBinary(object obj)
        {
            var envelope = (Envelope)obj;
            var parts = envelope.Parts.Select(part => envelope.Nesting switch
            {
                Nesting.Nested => EntityMessages.EncodeNested(system.Serialization, part),
                Nesting.Content => EntityMessages.EncodeContent(system.Serialization, part),
                _ => EntityMessages.EncodeImported(system.Serialization, part),
            });
            return [(byte)envelope.Nesting, .. JsonSerializer.SerializeToUtf8Bytes(parts)];
        }

        public override object FromBinary(byte[] bytes, Type type) => new Envelope(
            (Nesting)bytes[0],
            [.. JsonSerializer.Deserialize<byte[][]>(bytes.AsSpan(1))!.Select(part => UserPayload.Decode(system.Serialization, part)!)]);
    }
}
