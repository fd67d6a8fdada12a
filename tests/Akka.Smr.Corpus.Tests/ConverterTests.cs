using System.Globalization;
using Akka.Smr.Corpus.Tests.Models;
using Akka.Util;
using Newtonsoft.Json;
using NodaTime;
using Xunit;

namespace Akka.Smr.Corpus.Tests;

/// <summary>Runs the rows that are refused with the converters that their errors ask for.</summary>
public sealed class ConverterTests
{
    /// <summary>The rows whose types belong to libraries, and cannot be stored without a converter.</summary>
    public static IReadOnlyList<DomainModel> Rows { get; } =
        [Replies.Lookup, Replies.PrivateUnion, Libraries.Intervals, Libraries.Stays, Packages.Units, Packages.ErrorOrReply];

    [Fact]
    public void Refused_type_works_with_a_converter()
    {
        Type[] converters =
        [
            typeof(LookupConverter), typeof(EitherConverter), typeof(IntervalConverter), typeof(StayConverter),
            typeof(Packages.MassConverter), typeof(Packages.ErrorOrConverter),
        ];
        var names = Join(converters.Select(static one => $"\"{one.TypeQualifiedName()}\""));

        Assert.All(
            CorpusCluster.Run(Rows, $"akka.actor.serialization-settings.json.converters = [{names}]"),
            static hosted => Assert.True(hosted.Verdict == Verdict.Works, $"{hosted.Name}: {hosted.Finding}"));
    }

    /// <summary>Stores a value as another one.</summary>
    public abstract class Converter<T, TStored>(Func<T, TStored> store, Func<TStored, T> restore) : JsonConverter<T>
    {
        public override void WriteJson(JsonWriter writer, T? value, JsonSerializer serializer) =>
            serializer.Serialize(writer, store(value!));

        public override T ReadJson(
            JsonReader reader, Type objectType, T? existingValue, bool hasExistingValue, JsonSerializer serializer) =>
            restore(serializer.Deserialize<TStored>(reader)!);
    }

    public sealed class LookupConverter() : Converter<ILookup<int, int>, (int Key, int Item)[]>(
        static lookup => [.. lookup.SelectMany(static group => group.Select(item => (group.Key, item)))],
        static pairs => pairs.ToLookup(static pair => pair.Key, static pair => pair.Item));

    public sealed class EitherConverter() : Converter<Replies.Either, string>(
        static either => $"{either}",
        static text => int.TryParse(text, CultureInfo.InvariantCulture, out var value) ? new(value) : new Replies.Either(text));

    public sealed class IntervalConverter() : Converter<Interval, Instant[]>(
        static interval => [interval.Start, interval.End], static ends => new(ends[0], ends[1]));

    public sealed class StayConverter() : Converter<DateInterval, LocalDate[]>(
        static stay => [stay.Start, stay.End], static ends => new(ends[0], ends[1]));
}
