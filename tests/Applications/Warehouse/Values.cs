using System.Collections.Immutable;
using System.Diagnostics;
using System.Text.Json;
using Akka.Smr;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Microsoft.FSharp.Collections;

namespace Released;

public enum Payment { Cash, [FormerName("Plastic")] Card, Voucher }

/// <summary>An enumeration class that only the names of its fields restore: "$name".</summary>
public sealed class Carrier
{
    public static readonly Carrier Ship = new(20);

    [FormerName("Zeppelin")]
    public static readonly Carrier Plane = new(2);

    private Carrier(int days) => Days = days;

    public int Days { get; }
}

/// <summary>An enumeration class that its members identify, except for two values whose members are equal.</summary>
public sealed class Size(int litres)
{
    public static readonly Size Small = new(1), Large = new(50), Bulky = new(50);

    public int Litres { get; } = litres;
}

public interface IPhase;

public sealed class Sealed : IPhase
{
    public static readonly Sealed Instance = new();

    private Sealed()
    {
    }
}

/// <summary>A value object that only its converter restores: "$json".</summary>
[System.Text.Json.Serialization.JsonConverter(typeof(Converter))]
public readonly struct Barcode
{
    private readonly string _digits;

    private Barcode(string digits) => _digits = digits;

    public static Barcode From(string text) => new(text);

    public override string ToString() => _digits;

    public sealed class Converter : System.Text.Json.Serialization.JsonConverter<Barcode>
    {
        public override Barcode Read(ref Utf8JsonReader reader, System.Type typeToConvert, JsonSerializerOptions options) =>
            From(reader.GetString()!);

        public override void Write(Utf8JsonWriter writer, Barcode value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value._digits);
    }
}

/// <summary>What only feature level 8 stores. The last three members are written as "$text", "$protobuf" and "$items".</summary>
public sealed record Waybill(
    Carrier Carrier, Size Size, IPhase Phase, Barcode Code, ActivityTraceId Trace, BytesValue Seal, FSharpMap<string, int> Stops)
{
    private static readonly Carrier[] Carriers = [Carrier.Ship, Carrier.Plane];
    private static readonly Size[] Sizes = [Size.Small, Size.Large, Size.Bulky];

    public static Waybill Of(int number) => new(
        Carriers[number % 2],
        Sizes[number % 3],
        Sealed.Instance,
        Barcode.From($"400-{number}"),
        ActivityTraceId.CreateFromString($"{number:x32}"),
        new BytesValue { Value = ByteString.CopyFrom(0, 255, (byte)number) },
        new([Tuple.Create("Oslo", number), Tuple.Create("Riga", 0)]));

    /// <summary>Shows the contents, and whether each instance is the one in its static field.</summary>
    public override string ToString() =>
        $"{Array.FindIndex(Carriers, one => ReferenceEquals(one, Carrier))} {Array.FindIndex(Sizes, one => ReferenceEquals(one, Size))} "
        + $"{ReferenceEquals(Phase, Sealed.Instance)} {Code} {Trace} {Seal.Value.ToBase64()} {string.Join(',', Stops)}";
}

/// <summary>The hashed set, the decimal and the time are those that level 8 sorts or reduces before it hashes a result.</summary>
[FormerName("Post.Packet")]
[DroppedMember("Fax")]
public sealed record Parcel(
    [FormerName("Id")] int Number, Payment Payment, ImmutableHashSet<string> Labels, decimal Price, DateTimeOffset Due, Waybill? Waybill)
{
    /// <summary>Parcels 1 and 2 have no waybill, so level 7 can store them.</summary>
    public static Parcel Of(int number) => new(
        number,
        (Payment)(number % 3),
        ["fragile", "this side up", $"für Zoë {number}"],
        number + 0.50m,
        DateTimeOffset.FromUnixTimeSeconds(number),
        number > 2 ? Waybill.Of(number) : null);

    public override string ToString() =>
        FormattableString.Invariant(
            $"{Number} {Payment} {string.Join(',', Labels.Order(StringComparer.Ordinal))} {Price:F2} {Due:O} {Waybill}");
}
