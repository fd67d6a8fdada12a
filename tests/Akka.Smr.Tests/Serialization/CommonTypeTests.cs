using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Akka.Smr.Values.Canonical;
using Akka.Smr.Values.Keys;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Payloads;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Google.Protobuf.WellKnownTypes;
using Xunit;

namespace Akka.Smr.Tests.Serialization;

/// <summary>Tests the values that JSON stores from feature level 8 on. The corpus has those that need a library.</summary>
public sealed class CommonTypeTests : ChangedTypesTest
{
    private static object[] New =>
    [
        Cents.Of(5), new Box<Cents?>(Cents.Of(5)), new Box<object>(Cents.Of(5)), new Box<FieldMask>(new() { Paths = { "a", "b" } }),
        new Box<BytesValue>(new() { Value = ByteString.CopyFrom(1, 2) }), new Box<ActivityContext>(ContextOf(1)),
    ];

    private static object[] Released =>
    [
        new Box<Cents?>(null), new Box<Weight>(new(5)), new Box<Timestamp>(new() { Seconds = 5 }), new Box<FieldMask>(new()),
        new Box<ActivityContext>(default), new Box<Code>(new("a")),
    ];

    [Fact]
    public void Value_that_version_1_2_cannot_restore_reads_back_and_is_marked() => Assert.All(New, value =>
    {
        var rules = RulesFor.LocalReply(PayloadFormatVersion.Fourth, LossGuard.ForReplies(isTolerant: false));
        var bytes = UserPayload.Encode(Sys.Serialization, value, rules);

        Assert.Equal(value, Read(bytes));
        Assert.Equal(value, Load<object>(Save(value, 4)));
        Assert.EndsWith("\t/*4*//*8*/", Json(bytes), StringComparison.Ordinal);
        Assert.EndsWith("}", Json(ComparisonForm.Of(bytes.AsMemory())), StringComparison.Ordinal);
    });

    [Fact]
    public void Value_that_version_1_2_restores_keeps_its_bytes() => Assert.All(Released, value =>
    {
        var (message, state) = (Json(Write(value, 4)), Json(Save(value, 4)));
        Assert.Equal(value, Read(Write(value, 4)));
        using var earlier = PayloadSession.Enter(RulesFor.AtLevel(7));

        Assert.Equal((message, state), (Json(Write(value, 4)), Json(Save(value, 4))));
    });

    [Fact]
    public void Earlier_level_writes_no_mark_but_reads_marked_data() => Assert.All(New, value =>
    {
        var marked = Write(value, 4);
        using var earlier = PayloadSession.Enter(RulesFor.AtLevel(7));

        Assert.False(UserPayload.NeedsCommonTypes(Write(value, 4)));
        Assert.Equal(value, Read(marked));
    });

    [Fact]
    public void Optional_field_and_oneof_of_a_protobuf_message_read_back_at_every_level() => Assert.All(
        new object[] { new Box<Value>(Value.ForNumber(0)), new Box<Value>(new()), new Box<FieldDescriptorProto>(new() { Number = 0 }) },
        value =>
        {
            var bytes = Write(value, 4);
            using var earlier = PayloadSession.Enter(RulesFor.AtLevel(7));

            Assert.False(UserPayload.NeedsCommonTypes(bytes));
            Assert.Equal(value, Read(bytes));
        });

    [Fact]
    public void Converter_that_applies_is_not_reported() => Assert.Empty(WarningsOf(() => Read(Write(Cents.Of(5), 4))));

    [Fact]
    public void Fingerprint_of_a_request_covers_converted_content_but_no_trace_id()
    {
        Assert.NotEqual(HashOf(Cents.Of(5)), HashOf(Cents.Of(6)));
        Assert.NotEqual(HashOf(NamedInstanceTests.Color.Red), HashOf(NamedInstanceTests.Color.Green));
        Assert.NotEqual(HashOf(new FieldMask { Paths = { "a" } }), HashOf(new FieldMask { Paths = { "b" } }));
        Assert.Equal(HashOf(ContextOf(1)), HashOf(ContextOf(2)));

        RequestFingerprint HashOf<T>(T value) => new RequestHasher(Sys.Serialization).HashRequest(new Box<T>(value));
    }

    private static ActivityContext ContextOf(int number) => new(
        ActivityTraceId.CreateFromString($"{number:x32}"), ActivitySpanId.CreateFromString($"{number:x16}"), ActivityTraceFlags.Recorded);

    public sealed record Box<T>(T Content);

    [JsonConverter(typeof(Converter))]
    public readonly record struct Cents
    {
        private readonly long _value;

        private Cents(long value) => _value = value;

        public static Cents Of(long value) => new(value);

        public sealed class Converter : JsonConverter<Cents>
        {
            public override Cents Read(ref Utf8JsonReader reader, System.Type typeToConvert, JsonSerializerOptions options) =>
                new(reader.GetInt64());

            public override void Write(Utf8JsonWriter writer, Cents value, JsonSerializerOptions options) =>
                writer.WriteNumberValue(value._value);
        }
    }

    [JsonConverter(typeof(Converter))]
    public sealed record Weight(int Grams)
    {
        public sealed class Converter : JsonConverter<Weight>
        {
            public override Weight Read(ref Utf8JsonReader reader, System.Type typeToConvert, JsonSerializerOptions options) =>
                new(reader.GetInt32());

            public override void Write(Utf8JsonWriter writer, Weight value, JsonSerializerOptions options) =>
                writer.WriteNumberValue(value.Grams);
        }
    }

    [TypeConverter(typeof(Converter))]
    public sealed record Code(string Text)
    {
        public sealed class Converter : TypeConverter
        {
            public override bool CanConvertFrom(ITypeDescriptorContext? context, System.Type sourceType) => sourceType == typeof(string);

            public override object ConvertFrom(ITypeDescriptorContext? context, CultureInfo? culture, object value) =>
                new Code((string)value);

            public override object ConvertTo(
                ITypeDescriptorContext? context, CultureInfo? culture, object? value, System.Type destinationType) => ((Code)value!).Text;
        }
    }
}
