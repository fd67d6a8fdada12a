using System.Runtime.Serialization;
using System.Text;
using Akka.Smr.Protocol.Records;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Scheduling;
using Akka.Smr.Tests.Serialization;
using Akka.Smr.Values.Json.Converters;
using Akka.Smr.Values.Payloads;
using CsCheck;
using Xunit;
using static Akka.Smr.TestSupport.Parsers.ParserCheck;

namespace Akka.Smr.Tests.Parsers;

/// <summary>Property tests of the payloads of log entries.</summary>
public sealed class PayloadParserTests : ActorSystemTest
{
    private static readonly Gen<EffectResult> EffectResults = Gen.Select(
        Gen.Long, Gen.Int, Gen.Byte.Array[1, 20], static (index, ordinal, command) =>
            new EffectResult(new WorkId(index, ordinal), command));

    private static readonly Gen<DateTime> Times =
        Gen.Select(Gen.DateTime, Gen.Bool, static (time, isUtc) =>
            new DateTime(time.Ticks, isUtc ? DateTimeKind.Utc : DateTimeKind.Unspecified));

    // The byte array serializer accepts any input, so every failure comes from the payload format.
    private static readonly Gen<object> Messages = Gen.OneOf<object>(
        Bytes.Select(static object (bytes) => bytes),
        Gen.Select(
            Gen.Enum<FeedAction>(), Text, Natural, static object (action, name, sequence) => new FeedCommand(action, name, sequence)),
        Gen.Select(Bytes, Text, static object (bytes, reason) => new EffectGivenUp(bytes, reason)));

    [Fact]
    public void User_payload_round_trips() =>
        ForAll(Messages, message => Structure.AssertEqual(message, UserPayload.Decode(Sys.Serialization, Encode(message))));

    [Fact]
    public void Corrupt_user_payload_can_be_described() =>
        NeverThrows(Messages.Select(Encode), static bytes => UserPayload.Describe(bytes));

    [Fact]
    public void Corrupt_user_payload_is_read_or_refused() => ToleratesDamage(
        Messages.Select(Encode),
        bytes => UserPayload.Decode(Sys.Serialization, bytes),
        static failure => failure is InvalidDataException or SerializationException || IsFromSerializer(failure));

    [Fact]
    public void Effect_result_round_trips() => ForAll(EffectResults, static answer =>
    {
        Assert.True(EffectResult.TryDecode(EffectResult.Encode(answer.EffectId, answer.Command.Span), out var read));
        Structure.AssertEqual(answer, read);
    });

    [Fact]
    public void Session_closing_and_version_change_round_trip() => ForAll(Gen.Select(Gen.Long, Gen.Int.Positive), static input =>
    {
        Assert.True(SessionClosing.TryDecode(SessionClosing.Encode(input.Item1), out var session));
        Assert.True(VersionChange.TryDecode(VersionChange.Encode(input.Item2), out var version));
        Assert.Equal(input, (session, version));
    });

    [Fact]
    public void Corrupt_fixed_size_payloads_never_throw() => NeverThrows(Bytes, static bytes =>
    {
        Assert.Equal(bytes.Length > EffectResult.HeaderBytes, EffectResult.TryDecode(bytes, out _));
        Assert.Equal(bytes.Length == sizeof(long), SessionClosing.TryDecode(bytes, out _));
        Assert.True(!VersionChange.TryDecode(bytes, out var version) || version > 0);
    });

    [Fact]
    public void Date_text_round_trips() =>
        ForAll(Times, static time => Assert.Equal(time.ToBinary(), LocalTime.Read(LocalTime.Write(time)).ToBinary()));

    [Fact]
    public void Corrupt_date_text_is_read_or_refused() => ToleratesDamage<FormatException>(
        Times.Select(static time => Encoding.UTF8.GetBytes(LocalTime.Write(time))), static bytes =>
            LocalTime.Read(Encoding.UTF8.GetString(bytes)));

    /// <summary>Corruption may select another serializer, whose exceptions pass through.</summary>
    private static bool IsFromSerializer(Exception failure) =>
        failure is Newtonsoft.Json.JsonException
        || failure.StackTrace!.Contains("Akka.Serialization.", StringComparison.Ordinal)
        || failure.StackTrace.Contains("UserJson.", StringComparison.Ordinal);

    private byte[] Encode(object message) => message is EffectGivenUp givenUp
        ? GivenUpCodec.Complete(GivenUpCodec.Write(givenUp.Reason, 1000), Encode(givenUp.Message)).ToArray()
        : UserPayload.Encode(Sys.Serialization, message, PayloadUse.Request, PayloadFormatVersion.Second);
}
