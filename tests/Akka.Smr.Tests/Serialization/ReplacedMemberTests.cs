using Akka.Smr.Extensibility;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.Tests.Serialization;

/// <summary>Tests messages from newer code that has dropped one member and added another.</summary>
public sealed class ReplacedMemberTests : ChangedTypesTest
{
    [Fact]
    public void Older_code_reads_a_message_whose_missing_member_is_declared_as_dropped()
    {
        var sent = Send(new List<Declared> { new(2, "window") });

        Assert.Contains("\"Wish\":\"window\",\"$dropped\":[\"Fax\"]}", Json(sent), StringComparison.Ordinal);
        Assert.Equal(new Booked(2, Fax: null), Assert.Single((List<Booked>)Read(Retype<Declared, Booked>(sent))!));
        Assert.Empty(WarningsOf(() => Assert.Equal(new Declared(2, "window"), Assert.Single((List<Declared>)Read(sent)!))));
    }

    [Fact]
    public void Undeclared_rename_stays_unreadable()
    {
        Assert.Throws<UnknownMemberException>(() => Read(Retype<Undeclared, Booked>(Send(new Undeclared(2, "window")))));
        Assert.Throws<UnknownMemberException>(() => Read(Replace(Retype<Declared, Booked>(Send(new Declared(2))), "Seats", "Chairs")));
    }

    [Fact]
    public void States_and_the_outputs_of_commands_have_no_list() => Assert.All(
        new[]
        {
            Save(new Declared(2), 4), Write(new Declared(2), 4),
            new EntityStateCodec(Sys.Serialization, typeof(Declared)).Encode(new Declared(2), omitsMembers: false, omitsComparers: false),
        },
        bytes => Assert.DoesNotContain("$dropped", Json(bytes), StringComparison.Ordinal));

    private byte[] Send(object message) =>
        UserPayload.Encode(Sys.Serialization, message, RulesFor.Request(PayloadFormatVersion.Second, null));

    public sealed record Booked(int Seats, string? Fax);

    [DroppedMember("Fax")]
    public sealed record Declared(int Seats, string? Wish = null);

    [DroppedMember("Telex")]
    public sealed record Undeclared(int Seats, string? Wish = null);
}
