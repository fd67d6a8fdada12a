using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Serialization;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Names;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Xunit;

namespace Akka.Smr.Tests.Serialization;

/// <summary>Tests stored enum values whose enum changes between deployments.</summary>
public sealed class EnumNameTests : ChangedTypesTest
{
    public enum Before { New, Paid, Shipped }

    public enum Reordered { Cancelled, Shipped, New, Paid }

    public enum Renamed { New, Settled }

    public enum Declared { New, Other, [FormerName("Paid")] Settled }

    public enum Conflicting { Paid, [FormerName("Paid")] Settled }

    public enum Ambiguous { [EnumMember(Value = "B")] A, [EnumMember(Value = "A")] B }

    [Flags]
    public enum Rights { None = 0, Write = 1, Read = 2, All = 3, Sign = int.MinValue }

    [JsonConverter(typeof(Prefixed))]
    public enum Converted { A, B }

    [Theory]
    [InlineData(1, true)]
    [InlineData(1, false)]
    [InlineData(2, true)]
    [InlineData(2, false)]
    public void State_and_requests_keep_their_meaning_when_members_are_reordered(int format, bool isState)
    {
        var order = new Order<Before>(Before.Paid, Before.New, [Before.New, Before.Shipped], new() { [Before.Paid] = Before.Shipped });

        var read = Load<Order<Reordered>>(Retype<Before, Reordered>(isState ? Save(order, format) : Request(order, format)));

        Assert.Equal((Reordered.Paid, Reordered.New), (read.Status, read.Previous));
        Assert.Equal([Reordered.New, Reordered.Shipped], read.History);
        Assert.Equal(Reordered.Shipped, read.Next[Reordered.Paid]);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Zero_value_of_a_request_is_written_by_name(int format) =>
        Assert.Equal(Reordered.New, Load<Box<Reordered>>(Retype<Before, Reordered>(Request(new Box<Before>(Before.New), format))).Value);

    [Fact]
    public void Value_behind_object_keeps_its_meaning() =>
        Assert.Equal(Reordered.Paid, Load<Box<object>>(Retype<Before, Reordered>(Save(new Box<object>(Before.Paid), 2))).Value);

    [Fact]
    public void Outputs_of_checked_entries_do_not_change_when_members_are_reordered() => Assert.Equal(
        Json(Retype<Before, Reordered>(Write(new Box<Before>(Before.Paid), 3))), Json(Write(new Box<Reordered>(Reordered.Paid), 3)));

    [Theory]
    [InlineData(1, "]], Akka.Smr.Tests\"}")]
    [InlineData(2, "\"Value\":0}")]
    public void Outputs_of_entries_that_are_not_checked_keep_their_numbers(int format, string endOfZero) => Assert.All(
        new[] { PayloadUse.Reply, PayloadUse.Request },
        use =>
        {
            Assert.EndsWith("\"Value\":1}", Json(Write(new Box<Before>(Before.Paid), format, use)), StringComparison.Ordinal);
            Assert.EndsWith(endOfZero, Json(Write(new Box<Before>(Before.New), format, use)), StringComparison.Ordinal);
            Assert.Equal(new Box<Before>(Before.Paid), Read(Write(new Box<Before>(Before.Paid), format, use)));
        });

    [Fact]
    public void Readers_of_version_1_0_read_names()
    {
        var order = new Order<Rights>(Rights.All, Rights.None, [Rights.Sign | Rights.Read, (Rights)9], new() { [Rights.All] = 0 });
        var akka = new NewtonSoftJsonSerializer((ExtendedActorSystem)Sys);

        Assert.Equivalent(order, akka.FromBinary(Request(order, 1)[7..], null), strict: true);
        Assert.Equal(new Box<object>(1L), akka.FromBinary(Request(new Box<object>(Before.Paid), 1)[7..], null));

        // The second format passes each declared or named enum type to Json.NET.
        Assert.All(
            order.History.Append(Rights.All).Append(Rights.None),
            value => Assert.Equal(value, JsonConvert.DeserializeObject<Rights?>(
                JArray.Parse(Json(Request(value, 2).AsMemory(1)))[1].ToString(Formatting.None))));
    }

    [Theory]
    [InlineData(Rights.All, "Read, Write")]
    [InlineData(Rights.None, "None")]
    [InlineData(Rights.Sign | Rights.Write, "Sign, Write")]
    [InlineData((Rights)9, null)]
    [InlineData((Before)(-1), null)]
    [InlineData(Declared.Settled, "Paid")]
    [InlineData(Ambiguous.A, null)]
    public void Value_is_read_back_from_its_stored_name_or_number(object value, string? name)
    {
        Assert.Equal(name, EnumNames.StoredNameOf((Enum)value));
        Assert.Equal(value, Read(Request(value, 2)));
    }

    [Theory]
    [MemberData(nameof(Formats))]
    public void Missing_name_is_an_error_until_the_former_name_is_declared(int format)
    {
        var stored = Save(new Box<Before>(Before.Paid), format);

        var error = Assert.Throws<UnreadablePartException>(() => Load<Box<Renamed>>(Retype<Before, Renamed>(stored))).Message;

        Assert.Contains($"{typeof(Renamed)} has no member for the stored name \"Paid\"", error, StringComparison.Ordinal);
        Assert.Contains("[FormerName]", error, StringComparison.Ordinal);
        Assert.Equal(Declared.Settled, Load<Box<Declared>>(Retype<Before, Declared>(stored)).Value);
    }

    [Fact]
    public void Name_of_two_members_is_refused() => Assert.Throws<NameDeclarationException>(() => Request(Conflicting.Paid, 2));

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Converter_of_the_user_takes_precedence(int format) =>
        Assert.EndsWith("\"#1\"}", Json(Request(new Box<Converted>(Converted.B), format)), StringComparison.Ordinal);

    private byte[] Request(object value, int format) =>
        UserPayload.Encode(Sys.Serialization, value, RulesFor.Request((PayloadFormatVersion)format, check: null));

    public sealed record Box<T>(T Value);

    public sealed record Order<T>(T Status, T? Previous, List<T> History, Dictionary<T, T> Next)
        where T : struct;

    public sealed class Prefixed : JsonConverter<Converted>
    {
        public override void WriteJson(JsonWriter writer, Converted value, JsonSerializer serializer) => writer.WriteValue($"#{value:D}");

        public override Converted ReadJson(
            JsonReader reader, Type objectType, Converted existingValue, bool hasExistingValue, JsonSerializer serializer) =>
            Enum.Parse<Converted>(((string)reader.Value!)[1..]);
    }
}
