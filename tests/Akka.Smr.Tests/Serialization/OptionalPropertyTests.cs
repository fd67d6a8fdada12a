using System.Collections.Immutable;
using System.ComponentModel;
using Akka.Actor;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Json.Contracts;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json;
using Xunit;

namespace Akka.Smr.Tests.Serialization;

/// <summary>Tests the third payload format, in which an added property that is unset does not change the bytes.</summary>
[Hazard(90)]
public sealed class OptionalPropertyTests : ChangedTypesTest
{
    private static readonly EntryKind Checked = EntryKind.VettedCommand.Checked;

    [Fact]
    public void Unset_properties_of_any_kind_leave_the_bytes_unchanged()
    {
        var before = Write(new Before(7), 3);

        Assert.Equal(Json(Retype<Before, WithParameters>(before)), Json(Write(new WithParameters(7), 3)));
        Assert.Equal(Json(Retype<Before, WithProperties>(before)), Json(Write(new WithProperties(7), 3)));
        Assert.Equal(Json(Retype<Before, WithDeclaredDefault>(before)), Json(Write(new WithDeclaredDefault(7), 3)));
        Assert.Equal(new WithDeclaredDefault(7), Read(Retype<Before, WithDeclaredDefault>(before)));
    }

    [Fact]
    public void Omitted_values_are_those_that_a_reader_restores() => Assert.All(
        new object[]
        {
            new WithProperties(7), new WithProperties(7) { Text = null!, Tags = null!, Note = "", Maybe = 0 },
            new WithParameters(7, Fee: 0.00m, Rate: -0.0, At: new DateTime(0, DateTimeKind.Utc), Pair: (0, 0.0m), Items: []),
            new WithInitializers(5) { Limit = 0, Double = 0 }, new WithInitializers(0), new WithParameterDefault(null, 0),
            new Coupled { First = 1, Second = 0 }, new Assigned { Count = 0 }, new Counter { Count = 0 },
            new List<WithInitializers> { new(0), new(5) { Double = 0 } },
        }.Concat(PayloadSamples.Collections),
        value => Assert.Equal(Json(Write(Read(Write(value, 2))!, 2)), Json(Write(Read(Write(value, 3))!, 2))));

    [Fact]
    public void Member_that_must_be_written_does_not_keep_the_others_from_being_omitted() => Assert.EndsWith(
        "\"Seed\":5,\"Limit\":0,\"Double\":10}", Json(Write(new WithInitializers(5) { Limit = 0 }, 3)), StringComparison.Ordinal);

    [Fact]
    public void Plain_record_is_written_without_being_read_back()
    {
        var contract = new UserContracts((ExtendedActorSystem)Sys, [], isGraph: false, omitsUnset: true);
        var serializer = JsonSerializer.Create(new JsonSerializerSettings { ContractResolver = contract });
        var writes = 0;

        UnsetMembers.Write(new Annotated(7), Serialize, _ => null);

        Assert.Equal(1, writes);

        byte[] Serialize(object value)
        {
            writes++;
            serializer.Serialize(TextWriter.Null, value);
            return [];
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Checked_entries_have_the_same_digest_after_a_property_was_added(int format) =>
        Assert.Equal(DigestOf(Checked, format, isExtended: false), DigestOf(Checked, format, isExtended: true));

    [Fact]
    public void Strict_entries_have_the_same_digest_after_a_property_was_added_unless_a_value_changes()
    {
        var before = DigestOf(Checked.Strict, 4, isExtended: false);

        Assert.Equal(before, DigestOf(Checked.Strict, 4, isExtended: true));
        Assert.NotEqual(before, DigestOf(Checked.Strict, 4, isExtended: true, repliedSum: 8));
    }

    [Fact]
    public void Changed_reply_in_the_first_format_changes_the_digest() =>
        Assert.NotEqual(DigestOf(Checked, 1, isExtended: false), DigestOf(Checked, 1, isExtended: false, repliedSum: 8));

    [Fact]
    public void Entries_of_version_1_0_keep_the_format_of_their_command()
    {
        var replica = Start(Props.Create(() => new Producer(true, 7)));

        var outcome = Assert.Single(replica.Apply(Script.Write(EntryKind.VettedCommand, Write("run", 2, PayloadUse.Request))));

        Assert.Equal(Json(Write(new Produced(7) { IsExtended = true }, 2)), Json(outcome.Payload));
        Assert.NotEqual(DigestOf(EntryKind.VettedCommand, 2, isExtended: false), DigestOf(EntryKind.VettedCommand, 2, isExtended: true));
    }

    [Fact]
    public void Caller_that_sends_the_first_format_is_answered_in_it()
    {
        var replica = Start(Props.Create(() => new Producer(true, 7)));

        var outcome = Assert.Single(replica.Apply(Script.Write(Checked, Write("run", 1, PayloadUse.Request))));

        Assert.Equal(Json(Write(new Produced(7) { IsExtended = true }, 1)), Json(outcome.Payload));
    }

    private StateDigest DigestOf(EntryKind kind, int format, bool isExtended, long repliedSum = 7)
    {
        var (replica, log) = (Start(Props.Create(() => new Producer(isExtended, repliedSum))), new StateMachines.LogScript(Sys));
        var outcomes = replica.Apply(log.Write(kind, Write("run", format, PayloadUse.Request)));
        Assert.Equal(Protocol.Messages.ReplyKind.Done, Assert.Single(outcomes).Kind);
        return replica.Digest();
    }

    public sealed record Before(long Sum);

    public sealed record Annotated(long Sum)
    {
        public string? Note { get; init; }
    }

    public sealed record WithParameters(
        long Sum, string? Note = null, decimal Fee = 0, double Rate = 0, Guid Id = default, DateTime At = default, DayOfWeek Day = default,
        (byte, decimal) Pair = default, DateTimeOffset Offset = default, ImmutableArray<int> Items = default);

    public sealed record WithProperties(long Sum)
    {
        public string? Note { get; init; }

        public int? Maybe { get; init; }

        public decimal Fee { get; init; }

        public string Text { get; init; } = "";

        public IReadOnlyList<string> Tags { get; init; } = [];

        public HashSet<int> Set { get; init; } = [];

        public ImmutableDictionary<string, int> ByName { get; init; } = ImmutableDictionary<string, int>.Empty;

        public bool IsLarge => Sum > 5;
    }

    public sealed record WithDeclaredDefault(
        long Sum,
        [property: DefaultValue("EUR"), JsonProperty(DefaultValueHandling = DefaultValueHandling.IgnoreAndPopulate)]
        string Currency = "EUR");

    public sealed record WithParameterDefault(string? Currency = "EUR", decimal Fee = 1);

    public sealed record WithInitializers(int Seed)
    {
        public int Limit { get; init; } = 10;

        public int Double { get; init; } = 2 * Seed;

        public string? Note { get; init; }
    }

    public sealed class Coupled
    {
        public int First
        {
            get;
            set => (field, Second) = (value, value);
        }

        public int Second { get; set; }
    }

    public sealed class Assigned
    {
        public Assigned() => Count = 3;

        public int Count { get; set; }
    }

    public record struct Counter()
    {
        public int Count { get; set; } = 3;
    }

    /// <summary>Stands for two releases of a type: the earlier one lacks the properties.</summary>
    public sealed record Produced(long Sum)
    {
        public string? Note { get; init; }

        [JsonIgnore]
        public bool IsExtended { get; init; }

        public string Text { get; init; } = "";

        public long Twice => Sum * 2;

        public bool ShouldSerializeNote() => IsExtended;

        public bool ShouldSerializeText() => IsExtended;

        public bool ShouldSerializeTwice() => IsExtended;
    }

    private sealed class Producer : StateMachineActor
    {
        public Producer(bool isExtended, long repliedSum)
        {
            Command<string>(_ =>
            {
                var output = new Produced(7) { IsExtended = isExtended };
                Publish(output);
                Effects.Run(output);
                Timers.StartSingleTimer("timer", output, TimeSpan.FromHours(1));
                return output with { Sum = repliedSum };
            });
            Command<Produced>(_ => null);
            Command<EffectGivenUp>(_ => null);
            Snapshot(() => 0, _ => { });
        }
    }
}
