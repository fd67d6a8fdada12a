using System.Collections;
using Akka.Smr.Values.Canonical;
using Akka.Smr.Values.Json;
using Akka.Smr.Values.Json.Evolution;
using Akka.Smr.Values.Json.Plain;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Names;
using Akka.Smr.Values.Payloads;
using Akka.Smr.Values.Types;
using Xunit;

namespace Akka.Smr.Tests.Serialization;

/// <summary>Compares the fast path with Json.NET. Replicas may take different paths for one payload, and must agree.</summary>
[Hazard(105)]
public sealed class PlainJsonTests : ChangedTypesTest
{
    private const int Cases = 3000;

    private UserJson Format => UserJson.Of(Sys.Serialization);

    private PlainJson Plain => Format.Plain!;

    [Fact]
    [Trait("Category", "Slow")]
    public void Random_plain_values_are_written_and_read_as_with_Json_NET() => Assert.All(Soak.Range(1, 50), seed =>
    {
        var random = new Random((int)seed);
        var (samples, types, fastCases) = (new PlainSamples(random), new Dictionary<Type, bool>(), 0);
        for (var i = 0; i < Cases; i++)
        {
            var (value, use, isCompared) = (samples.Next(), (PayloadUse)random.Next(2), random.Next(2) == 0);
            var slow = WriteSlowly(value, use, isCompared, out var expectedEnums);
            types.TryAdd(value.GetType(), false);
            if (WriteWith(() => Plain.TryWrite(value, use, 0, 0), isCompared, out var enums) is not { } fast)
                continue;
            Assert.Equal(Json(slow), Json(fast));
            Assert.Equal(expectedEnums, enums);

            using var scope = PayloadSession.Enter(new() { ReadsAsEarlier = random.Next(4) == 0 });
            byte[] json = random.Next(2) == 0 ? fast : [.. fast, UnknownMembers.StateMark];
            Assert.Equal(Describe(Format.ReadWithJsonNet(json)), Describe(Plain.TryRead(json)));
            (types[value.GetType()], fastCases) = (true, fastCases + 1);
        }

        Assert.DoesNotContain(types, static type => !type.Value);
        Assert.InRange(fastCases, Cases * 8 / 10, Cases - 1);
    });

    [Fact]
    [Trait("Category", "Slow")]
    public void Mutated_JSON_is_declined_or_read_as_with_Json_NET() => Assert.All(Soak.Range(1, 50), seed =>
    {
        var random = new Random((int)seed);
        var (samples, accepted) = (new PlainSamples(random), 0);
        byte[] alphabet = [.. "00019-+.Ee\"\\,:[]{} \t\nTZu"u8, 0, 0xC3, 0xFF];
        for (var i = 0; i < Cases / 3; i++)
        {
            var json = WriteSlowly(samples.Next(), PayloadUse.Reply, isCompared: true, out _);
            Format.ReadWithJsonNet(json);
            for (var attempt = 0; attempt < 20; attempt++)
            {
                var at = random.Next(json.Length);
                byte[] mutant = [.. json[..at], .. random.GetItems(alphabet, random.Next(3)), .. json[(at + random.Next(2))..]];
                if (mutant.AsSpan().SequenceEqual(json) || Plain.TryRead(mutant) is not { } fast)
                    continue;
                Assert.Equal((Json(mutant), Describe(Format.ReadWithJsonNet(mutant))), (Json(mutant), Describe(fast)));
                accepted++;
            }
        }

        Assert.True(accepted > 100);
    });

    [Fact]
    public void Irregular_types_are_left_to_Json_NET() =>
        Assert.All(PlainSamples.Irregular, value => Assert.Null(Plain.TryWrite(value, PayloadUse.Request, 0, 0)));

    [Fact]
    public void Known_type_is_declined_if_it_is_not_allowed_or_has_null_for_a_number()
    {
        var json = WriteSlowly(new PlainSamples.Box<int>(7), PayloadUse.Request, isCompared: false, out _);
        Assert.Equal(Format.Read(json), Plain.TryRead(json));
        Assert.Null(Plain.TryRead(Replace(json, ":7", ":null")));

        using var rules = PayloadSession.Enter(RulesFor.ReadingFromClient(new AllowedTypes([typeof(PlainSamples.Empty)], []).Restrict()));

        Assert.Null(Plain.TryRead(json));
    }

    [Fact]
    public void Order_is_evidently_equal_only_to_an_exact_copy()
    {
        var order = new PlainSamples.Order(Guid.Empty, DateTimeOffset.UnixEpoch, 0, 0, [new PlainSamples.Line("a", 1), null]);
        PlainSamples.Order[] others =
        [
            order with { At = order.At.ToOffset(TimeSpan.FromHours(1)) },
            order with { Lines = [new PlainSamples.Line("a", 2), null] },
            order with { Lines = [new PlainSamples.SpecialLine("a"), null] }, order with { Lines = [.. order.Lines!, null] },
        ];

        Assert.True(EvidentEquality.Holds(order, Read(Write(order, format: 4))!));
        Assert.All(others, other => Assert.NotNull(StateComparison.Find(order, other)));
    }

    /// <summary>Shows all types and fields, which include the scale of a decimal and the kind of a date.</summary>
    private static string Describe(object? value) => value switch
    {
        null => "null",
        _ when value is string || value.GetType().IsPrimitive => $"{value.GetType().Name} {value}",
        IEnumerable items => $"{value.GetType()}[{string.Join(", ", items.Cast<object?>().Select(Describe))}]",
        _ => $"{value.GetType()}({string.Join(", ", StateMember.FieldsOf(value.GetType()).Select(one => Describe(one.GetValue(value))))})",
    };

    private static byte[]? WriteWith(Func<byte[]?> write, bool isCompared, out List<UnsetEnum> unsetEnums)
    {
        using var rules = PayloadSession.Enter(new() { IsLocal = true, IsCompared = isCompared, UnsetEnums = unsetEnums = [] });
        return write()?[1..];
    }

    private byte[] WriteSlowly(object value, PayloadUse use, bool isCompared, out List<UnsetEnum> unsetEnums) =>
        WriteWith(() => Format.WriteWithJsonNet(value, use, 0, 0, PayloadFormatVersion.Fourth), isCompared, out unsetEnums)!;
}
