using System.Text.Json;
using System.Text.Json.Serialization;

namespace Akka.Smr.Product.Simulation.Workloads.Groups;

/// <summary>A list in a snapshot, with facts about it in a named instance, a hashed collection and a value object.</summary>
/// <param name="Name">The list's name.</param>
/// <param name="Values">Its values.</param>
/// <param name="Parity">The parity of its length.</param>
/// <param name="Newest">Its last two values.</param>
/// <param name="Total">The sum of its values.</param>
internal sealed record SummarizedList(string Name, int[] Values, Parity Parity, HashSet<int> Newest, Total Total)
{
    public static SummarizedList Of(string name, int[] values) =>
        new(name, values, values.Length % 2 == 0 ? Parity.Even : Parity.Odd, [.. values.TakeLast(2)], Total.Of(values));

    public bool IsConsistent() => Of(Name, Values) is var right
        && ReferenceEquals(Parity, right.Parity) && Newest.SetEquals(right.Newest) && Total == right.Total;
}

/// <summary>An enumeration class.</summary>
internal sealed class Parity(int remainder)
{
    public static readonly Parity Even = new(0);
    public static readonly Parity Odd = new(1);

    public int Remainder { get; } = remainder;
}

/// <summary>A value object that only its converter can store.</summary>
[JsonConverter(typeof(Converter))]
internal sealed record Total
{
    private readonly long _sum;

    private Total(long sum) => _sum = sum;

    public static Total Of(int[] values) => new(values.Sum(static value => (long)value));

    internal sealed class Converter : JsonConverter<Total>
    {
        public override Total Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => new(reader.GetInt64());

        public override void Write(Utf8JsonWriter writer, Total value, JsonSerializerOptions options) =>
            writer.WriteNumberValue(value._sum);
    }
}
