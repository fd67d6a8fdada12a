using System.Runtime.Serialization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Akka.Actor;
using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Aggregates.Serialization;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.Aggregates.Tests.Placement;
using Akka.Smr.Extensibility;
using Akka.Smr.Values.Payloads;
using CsCheck;
using Xunit;
using static Akka.Smr.TestSupport.Parsers.ParserCheck;

namespace Akka.Smr.Aggregates.Tests;

/// <summary>
/// Property tests of the aggregate formats. User objects are byte arrays, so that corruption hits the package's own fields.
/// </summary>
[Collection(nameof(OneSystem))]
public sealed class AggregateParserTests
{
    private static readonly Gen<string> Ids = Text.Select(static text => $"a{text}");
    private static readonly Gen<long> Ticks = Gen.Long[0, DateTime.MaxValue.Ticks];

    private static readonly Gen<ShardPart> Parts =
        Gen.Select(Ids, Bytes, static (id, stored) => (id, (ReadOnlyMemory<byte>)stored)).Array[0, 3].Select(
            static all => new ShardPart(all));

    private static readonly Gen<AggregateEnvelope> Envelopes = Gen.Select(
        Ids, Bytes, Text, Natural, Gen.Int[0, 5], static AggregateEnvelope (id, message, key, born, kind) => kind switch
        {
            0 => new AggregateCommand(id, message),
            1 => new AggregateQuery(id, message),
            2 => new AggregateEffect(id, message, born) { Key = key },
            3 => new AggregateEffectResult(id, message, born),
            _ => new AggregateTimer(id, message, key, kind == 4),
        });

    private static readonly Gen<AggregateEvent> Events = Gen.Select(
        Ids, Natural, Bytes, Ticks, Ids.Array[0, 2], Gen.Bool, Gen.Select(Gen.Int[1, 9999], Natural).Array[0, 2],
        static (id, sequence, happened, ticks, tags, isLast, follows) => new AggregateEvent(id, sequence, happened)
        {
            At = new DateTimeOffset(ticks, TimeSpan.Zero),
            Tags = tags,
            IsLast = isLast,
            Follows = [.. follows.Select(static place => new ShardFeedOffset(place.Item1, place.Item2))],
        });

    private static readonly Gen<ImportEvents> Imports = Gen.Select(
        Natural, Gen.Select(Bytes, Ticks, static (happened, ticks) => new ImportedEvent(happened, ticks)).Array[0, 3],
            Bytes.Null(), Gen.Bool, Gen.Bool,
        static (after, events, snapshot, isWhole, starts) =>
            new ImportEvents(after, events) { Snapshot = snapshot, IsComplete = isWhole, StartsScheduledWork = starts });

    // An event adapter may drop a stored event or split it into several.
    private static readonly Gen<AdaptedImport> AdaptedImports = Gen.Select(
        Imports, Bytes.Array[0, 3], Ticks,
        static (import, parts, ticks) =>
            new AdaptedImport(import with { Events = [new ImportedEvent(new EventGroup(parts), ticks), .. import.Events] }));

    private static readonly Gen<object> Messages = Gen.OneOf<object>(Envelopes, Events, Imports, AdaptedImports, Parts);

    private static readonly Gen<AggregateRecord> Records = Gen.Select(
        Natural.Array[3], Gen.Int, Ids.Array[0, 2], Gen.Bool, Bytes,
        static (numbers, calls, timers, isArriving, state) => new AggregateRecord(
            numbers[0],
            new AggregateMetadata(
                numbers[1], calls, timers.Length == 0 ? null : [.. timers])
            { LastImported = numbers[2], IsImporting = isArriving },
            state));

    private static readonly Gen<TransferPayload> Payloads = Gen.Select(
        Gen.Int[0, 99], Natural, Bytes.Array[0, 2], Parts, Bytes, static (version, index, calls, part, sessions) => new TransferPayload(
            version, new TransferBatch(
                new TransferBatchId(1, index), 2, SliceOwnership.Untouched.Received, [new SuspendedTimer("k", index, 0, sessions)], calls),
                part, sessions));

    private static readonly Gen<RegionNode> Nodes =
        Gen.Select(Ids, Gen.Long, static (name, ticks) => new RegionNode(name, "address", "zone") { HeardAt = new TimeSpan(ticks) });

    private static readonly Gen<RegionPlan> RegionPlans =
        Gen.Select(Natural, Nodes.Array[0, 3], static (version, nodes) => new RegionPlan { Version = version, Nodes = [.. nodes] });

    // The rows of keys have spans, which System.Text.Json refuses.
    private static readonly JsonSerializerOptions WithoutKeys = new()
    {
        TypeInfoResolver = new DefaultJsonTypeInfoResolver().WithAddedModifier(static type =>
        {
            if (type.Type == typeof(TransferPayload))
                type.Properties.Remove(type.Properties.Single(static member => member.Name == nameof(TransferPayload.Keys)));
        }),
    };

    private readonly ExtendedActorSystem _system;
    private readonly AggregateSerializer _serializer;
    private readonly AggregateRecordCodec _records;

    public AggregateParserTests(OneSystem one)
    {
        AggregateSerializer.Bind(one.System);
        _system = (ExtendedActorSystem)one.System;
        _serializer = new AggregateSerializer(_system);
        _records = new AggregateRecordCodec(_system.Serialization, new AggregateDefinition(typeof(byte[]), null));
    }

    [Fact]
    public void Messages_round_trip() => ForAll(Messages, message =>
        Assert.Equal(Describe(message), Describe(_serializer.FromBinary(_serializer.ToBinary(message), _serializer.Manifest(message)))));

    [Fact]
    public void Damaged_messages_are_read_or_refused() => ForAll(
        Messages.SelectMany(message =>
            ByteDamage.Of(_serializer.ToBinary(message)).Select(bytes => (bytes, _serializer.Manifest(message)))),
        input =>
            Read(input.bytes, bytes => _serializer.FromBinary(bytes, input.Item2), static failure => failure is SerializationException),
        weight: 3);

    [Fact]
    public void Event_with_many_repeated_fields_is_read_in_linear_memory()
    {
        var follows = Enumerable.Repeat(new ShardFeedOffset(1, 1), 2000);
        var bytes = _serializer.ToBinary(new AggregateEvent("a", 1, new byte[1]) { Follows = [.. follows] });
        Assert.True(Read(bytes, input => _serializer.FromBinary(input, "e1"), static _ => false));
    }

    [Fact]
    public void Reading_the_slice_of_a_damaged_envelope_never_throws() => NeverThrows(
        Envelopes.Select(envelope => UserPayload.Encode(_system.Serialization, envelope)), static bytes =>
            AggregateEnvelopeCodec.SliceOf(bytes));

    [Fact]
    public void Aggregate_round_trips() =>
        ForAll(Records, stored => Assert.Equal(Describe(stored), Describe(_records.Read(_records.Write(stored with { })))));

    [Fact]
    public void Damaged_aggregate_is_read_or_refused() => ToleratesDamage(
        Records.Select(_records.Write), bytes => _records.Read(bytes),
        static e => e is SerializationException or UnreadableStateException, weight: 3);

    [Fact]
    public void Aggregate_whose_call_count_exceeds_32_bits_is_refused() =>
        Assert.Throws<SerializationException>(() => _records.Read(Convert.FromHexString("188180808010"), isStateWanted: false));

    [Fact]
    public void Aggregate_of_the_previous_version_is_unreadable_without_an_upgrade() => Assert.Throws<UnreadableStateException>(
        () => _records.Read(AggregateRecordCodec.MarkAsPreviousVersion(_records.Write(new AggregateRecord(1, default, new byte[1])))));

    [Fact]
    public void Transfer_payload_round_trips() =>
        ForAll(Payloads, static payload => Assert.Equal(Describe(payload), Describe(TransferPayload.Read(payload.Write()))));

    [Fact]
    public void Damaged_transfer_payload_is_read_or_refused() =>
        ToleratesDamage<SerializationException>(
            Payloads.Select(static payload => payload.Write()), static bytes => TransferPayload.Read(bytes));

    [Fact]
    public void Packed_plan_round_trips() =>
        ForAll(RegionPlans, static plan => Assert.Equal(Describe(plan), Describe(PackedPlan.Read(Pack(plan)))));

    [Fact]
    public void Damaged_packed_plan_is_read_or_refused() =>
        ToleratesDamage<SerializationException>(RegionPlans.Select(Pack), static bytes => PackedPlan.Read(bytes));

    [Fact]
    public void Damaged_plan_messages_are_read_or_refused()
    {
        var serializer = new PlanSerializer(_system);
        var damaged =
            from form in Gen.OneOf([.. StoredPlanRules.Formats])
            from bytes in ByteDamage.Of(Encoding.UTF8.GetBytes(form.Json))
            select (bytes, form.Manifest);
        ForAll(damaged, input =>
            Read(input.bytes, bytes => serializer.FromBinary(bytes, input.Manifest), static e => e is SerializationException));
    }

    private static byte[] Pack(RegionPlan plan) => PackedPlan.PageOf(plan, new ReadPlan(0, int.MaxValue)).Bytes;

    private static string Describe(object value) => value switch
    {
        AggregateEnvelope envelope => $"{envelope.GetType()} {Json(envelope with { Payload = default })}",
        AggregateEvent happened => Json(happened) + Json(happened.Follows),
        ShardPart part => Json(part.Aggregates.Select(static one => new { one.Id, one.Record }).ToList()),
        TransferPayload payload => Json(payload) + Describe(payload.Aggregates) + Json(payload.Keys?.Write() ?? []),
        AggregateRecord stored =>
            Json(stored with
            {
                Bytes = null,
                Metadata = stored.Metadata with { Timers = stored.Metadata.Timers?.WithComparer(StringComparer.Ordinal) }
            }),
        _ => Json(value),
    };

    private static string Json(object value) => JsonSerializer.Serialize(value, value.GetType(), WithoutKeys);
}
