using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Akka.Smr.Fidelity;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.StateMachines.Tables;
using Akka.Smr.Values.Canonical;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.Tests.Serialization;

/// <summary>Tests the attributes and the values of System.Text.Json.</summary>
public sealed class TextJsonTests : ChangedTypesTest
{
    private const string Raw = """{"$type":"Unknown","sum":1.10,"items":[null,"2020-01-01T00:00:00Z"]}""";

    private static readonly Card Filled = new("737", "note", "hash");

    [Theory]
    [InlineData(2)]
    [InlineData(4)]
    public void Ignored_member_survives_the_next_write_and_is_reported_by_name(int format)
    {
        var warnings = WarningsOf(() => Assert.Equal(Filled, Load<Card>(Save(Load<Card>(Save(Filled, format)), 4))));

        Assert.Contains("Card.Code is sent and stored", Assert.Single(warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void Remedy_for_an_ignored_member_discards_its_values() => Assert.Equal(
        new Discarding(null, "note", "hash"), Load<Discarding>(Save(Load<Discarding>(Retype<Card, Discarding>(Save(Filled, 4))), 4)));

    [Fact]
    public void Included_field_marked_constructor_and_required_member_apply()
    {
        var stored = Write(new Counter("a", 3), 4);

        Assert.Equal("a3", Read(stored)!.ToString());
        Assert.ThrowsAny<Newtonsoft.Json.JsonException>(() => Read(Replace(stored, "\"Name\"", "\"Other\"")));
    }

    [Fact]
    public void Content_that_an_earlier_version_would_misread_is_unreadable_for_it() => Assert.All(
        new object[] { new Counter("a", 3), new Tree(JsonNode.Parse(Raw)) },
        value =>
        {
            var (stored, plain) = (Write(value, 4), Write(new Tree(null), 4));
            using var scope = PayloadSession.Enter(new() { ReadsAsEarlier = true });

            Assert.Contains("need version 1.2.0", Assert.ThrowsAny<Exception>(() => Read(stored)).Message, StringComparison.Ordinal);
            Assert.EndsWith("}\t/*4*/", Json(stored), StringComparison.Ordinal);
            Assert.EndsWith("}", Json(ComparisonForm.Of(stored.AsMemory())), StringComparison.Ordinal);
            Assert.Equal(new Tree(null), Read(plain));
        });

    [Fact]
    public void Attribute_without_effect_is_reported_by_name() => Assert.Contains(
        "stored: [JsonPropertyName] on FirstName.",
        Assert.Single(WarningsOf(() => Load<Named>(Save(new Named("a", "b"), 4)))),
        StringComparison.Ordinal);

    [Theory]
    [MemberData(nameof(Formats))]
    public void Rename_that_only_JsonPropertyName_declares_is_unreadable(int format) => Assert.Contains(
        "[FormerName(\"First_Name\")]",
        Assert.Throws<UnknownMemberException>(() => Read(Replace(Write(new Named("a", "b"), format), "FirstName", "First_Name"))).Message,
        StringComparison.Ordinal);

    [Fact]
    public void Message_whose_content_only_an_ignored_converter_would_store_is_refused()
    {
        using var check = PayloadSession.Enter(new() { Check = LossGuard.ForReplies(isTolerant: false) });

        Assert.Contains("Cents._value", Assert.Throws<LossyStateException>(() => Write(Cents.Of(5), 4)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Elements_and_nodes_keep_their_text()
    {
        var codec = new ValueCodec(Sys.Serialization, typeof(Documents));
        var (element, node) = (JsonElement.Parse(Raw), JsonNode.Parse(Raw)!);

        var read = (Documents)codec.Decode(codec.Encode(new Documents(element, node, [element, node["sum"]!, node["items"]!])))!;

        Assert.Equal((Raw, Raw), (read.Element.GetRawText(), read.Node.ToJsonString()));
        Assert.Equal($"""[{Raw},1.10,[null,"2020-01-01T00:00:00Z"]]""", JsonSerializer.Serialize(read.Others));
        Assert.Equal((false, JsonValueKind.Undefined), (read.Absent.HasValue, read.Undefined.ValueKind));
    }

    public sealed record Card(
        [property: JsonIgnore] string? Code,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Note,
        [property: JsonIgnore, Newtonsoft.Json.JsonProperty] string? Hash);

    [DroppedMember("Code")]
    public sealed record Discarding([property: JsonIgnore, Newtonsoft.Json.JsonIgnore] string? Code, string? Note, string? Hash);

    public sealed record Named([property: JsonPropertyName("first_name")] string FirstName, [property: JsonPropertyName("id")] string Id);

    public sealed record Tree(JsonNode? Root);

    public sealed record Documents(
        JsonElement Element, JsonNode Node, List<object> Others, JsonElement? Absent = null, JsonElement Undefined = default);

    [JsonConverter(typeof(JsonConverter<Cents>))]
    public sealed class Cents
    {
        private long _value;

        public static Cents Of(long value) => new() { _value = value };

        public override string ToString() => $"{_value}";
    }

    public sealed class Counter
    {
        [JsonInclude]
        private readonly int _count;

        [JsonConstructor]
        public Counter(string name) => Name = name;

        public Counter(string name, int count) => (Name, _count) = (name, count);

        [JsonRequired]
        public string Name { get; init; }

        public override string ToString() => $"{Name}{_count}";
    }
}
