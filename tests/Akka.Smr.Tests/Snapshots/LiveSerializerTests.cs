using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization.Metadata;
using Akka.Actor;
using Akka.Serialization;
using Akka.Smr.StateMachines;
using Akka.Smr.Storage.Snapshots;
using Akka.Smr.Values.Code;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;
using Xunit;
using TextJson = System.Text.Json;

namespace Akka.Smr.Tests.Snapshots;

/// <summary>Snapshots whose parts are immutable, but whose serializer or converter adds something that commands change.</summary>
[Trait("Category", "Slow")]
public sealed class LiveSerializerTests() : OverlappingSnapshotTest($$"""
    akka.actor.serializers.stamping = "{{typeof(StampingSerializer).AssemblyQualifiedName}}"
    akka.actor.serialization-bindings { "{{typeof(Bound).FullName}}, Akka.Smr.Tests" = stamping }
    akka.actor.serializers.configured = "{{typeof(SerializerWithSettings).AssemblyQualifiedName}}"
    akka.actor.serialization-bindings { "{{typeof(Configured).FullName}}, Akka.Smr.Tests" = configured }
    akka.actor.serializers.encrypting = "{{typeof(EncryptingSerializer).AssemblyQualifiedName}}"
    akka.actor.serialization-bindings { "{{typeof(Secret).FullName}}, Akka.Smr.Tests" = encrypting }
    """)
{
    // These values are serialized differently each time, like encrypted ones.
    private const string Salted = "salted";
    private const int SaltedKey = byte.MaxValue;

    private static readonly int[] Shared = [0];

    [Theory]
    [InlineData("bound")]
    [InlineData("converted")]
    public void Change_of_what_the_serializer_reads_fails_the_snapshot(string parts) =>
        AssertSnapshotFails(Start(Machine(parts, step: 1)), "changed while it was written");

    [Theory]
    [InlineData("bound", 0)]
    [InlineData("converted", 0)]
    [InlineData("encrypted", 1)]
    [InlineData("declared", 1)]
    public void Snapshot_succeeds_without_a_change_or_without_checks(string parts, int step) =>
        Assert.IsType<AppendSnapshot>(EndOfSnapshot(Start(Machine(parts, step))));

    [Theory]
    [InlineData("late")]
    [InlineData("late encrypted")]
    public void Serializer_of_a_later_part_fails_a_snapshot_only_if_commands_ran_and_the_next_is_hashed(string parts)
    {
        var replica = Start(Machine(parts, step: 0));
        Assert.NotEmpty(replica.Capture(replica.Apply(Script.Command("increment"))[0].At));
        AssertSnapshotFails(replica, "its serializer");
        Assert.IsType<AppendSnapshot>(EndOfSnapshot(replica));
    }

    [Fact]
    public async Task Configured_converter_is_inspected()
    {
        var converters = $"""akka.actor.serialization-settings.json.converters = ["{typeof(StampingConverter).AssemblyQualifiedName}"]""";
        var other = ActorSystem.Create("other", converters);
        var results = new[] { Sys, other }.Select(static system => new SerializerReads(system.Serialization, []))
            .Select(static reads => reads.MayBeIn(Tuple.Create(1))).ToList();
        await other.Terminate();
        Assert.Equal([false, true], results);
    }

    [Theory]
    [InlineData(typeof(SelfContainedSerializer), false)]
    [InlineData(typeof(GeneratedSerializer), false)]
    [InlineData(typeof(SerializerWithSettings), false)]
    [InlineData(typeof(HyperionSerializer), false)]
    [InlineData(typeof(SerializerWithField), true)]
    [InlineData(typeof(SerializerWithConverter), true)]
    [InlineData(typeof(SerializerWithMutableMap), true)]
    [InlineData(typeof(SerializerWithReassignedType), true)]
    [InlineData(typeof(SerializerWithModifier), true)]
    public void Only_a_serializer_that_may_read_more_than_its_argument_is_suspected(Type type, bool isSuspected)
    {
        var serializer = (Serializer)Activator.CreateInstance(type, Sys)!;
        Assert.Equal(isSuspected, new SerializerReads(Sys.Serialization, []).IsSuspected(serializer));

        // The library's caches are now part of the settings.
        serializer.FromBinary<object>(serializer.ToBinary(new Bound(1)));
        Assert.Equal(isSuspected, new SerializerReads(Sys.Serialization, []).IsSuspected(serializer));
    }

    [Fact]
    public void Converter_that_is_added_during_a_snapshot_fails_it_and_the_next_is_hashed()
    {
        var replica = Start(Machine("configured", step: 1));
        Assert.IsType<AppendSnapshot>(EndOfSnapshot(replica));
        var serializer = (SerializerWithSettings)Sys.Serialization.FindSerializerForType(typeof(Configured));

        var end = EndOfSnapshot(replica, afterCommand: () => serializer.Converters.Add(new StampingConverter()));

        Assert.Contains("settings of a serializer changed", Assert.IsType<AbandonSnapshot>(end).Reason);
        ExpectErrorLogged();
        AssertSnapshotFails(replica, "parts of the snapshot changed");
    }

    [Theory]
    [InlineData("salted")]
    [InlineData("salted member")]
    public void Commands_wait_if_a_suspected_serializer_has_random_output(string parts)
    {
        var (replica, at, _) = BeginSnapshot(Start(Machine(parts, step: 1)));
        replica.Tell(new SnapshotAppended(at));
        Assert.True(replica.Probe.ExpectMsg<AppendSnapshot>().IsAwaited);

        replica.Probe.IgnoreMessages(static message => message is EntriesApplied);
        do
            replica.Tell(new SnapshotAppended(at));
        while (!replica.Probe.ExpectMsg<AppendSnapshot>().IsLast);
    }

    [Fact]
    public void Changed_key_fails_the_next_piece_and_its_serializer_stays_suspected()
    {
        var (replica, at, _) = BeginSnapshot(Start(Machine("encrypted", step: 1)));
        replica.Probe.ExpectMsg<EntriesApplied>();
        ((EncryptingSerializer)Sys.Serialization.FindSerializerForType(typeof(Secret))).Key[0]++;
        replica.Tell(new SnapshotAppended(at));
        Assert.Contains("settings of a serializer changed", replica.Probe.ExpectMsg<AbandonSnapshot>().Reason);
        ExpectErrorLogged();

        replica.Tell(new SnapshotAppended(BeginSnapshot(replica).At));
        Assert.True(replica.Probe.ExpectMsg<AppendSnapshot>().IsAwaited);
    }

    [Fact]
    public void Cached_contract_of_an_unrelated_type_raises_no_suspicion()
    {
        var serializer = Sys.Serialization.FindSerializerForType(typeof(Configured));
        serializer.ToBinary(new Converted("key"));
        Assert.False(new SerializerReads(Sys.Serialization, []).IsSuspected(serializer));
    }

    private static Props Machine(string parts, int step) => Props.Create(() => new Stamps(parts, step));

    internal sealed record Bound(int Key, Id Owner = default);

    internal readonly record struct Id(int Number);

    private sealed record Secret;

    private sealed record Configured(string Key);

    private sealed record Converted([property: JsonConverter(typeof(StampingConverter))] string Key);

    private sealed class Stamps : StateMachineActor
    {
        public Stamps(string kind, int step)
        {
            var parts = Enumerable.Range(0, 200).Select(object (key) => kind switch
            {
                "converted" => new Converted($"{key}"),
                "configured" => new Configured("key"),
                "salted member" => new Converted(Salted),
                "salted" => new Bound(SaltedKey),
                "late" or "late encrypted" when key < 100 => key,
                "encrypted" or "late encrypted" => new Secret(),
                _ => new Bound(key),
            }).ToImmutableList();
            Command<string>(_ => Shared[0] += step);
            Snapshot<object>(() => parts, static () => { }, static _ => { }, isStable: kind == "declared");
        }
    }

    private sealed class StampingConverter : JsonConverter<string>
    {
        public override void WriteJson(JsonWriter writer, string? value, JsonSerializer serializer) =>
            writer.WriteValue($"{value} {(value == Salted ? ++Shared[0] : Shared[0])}");

        public override string ReadJson(
            JsonReader reader, Type objectType, string? existingValue, bool hasExistingValue, JsonSerializer serializer) =>
            ((string)reader.Value!).Split(' ')[0];
    }

    private abstract class BoundSerializer(ExtendedActorSystem owner) : SerializerWithStringManifest(owner)
    {
        private static readonly FrozenDictionary<Type, string> Manifests =
            new[] { typeof(Bound), typeof(Configured), typeof(Secret) }.ToFrozenDictionary(static one => one, static one => one.Name);

        private readonly Func<byte[], object> _read = static bytes => new Bound(bytes[0]);

        public override int Identifier => 7301;

        public override string Manifest(object o) => Manifests[o.GetType()];

        public override object FromBinary(byte[] bytes, string manifest) => _read(bytes);
    }

    private sealed class StampingSerializer(ExtendedActorSystem owner) : BoundSerializer(owner)
    {
        public override byte[] ToBinary(object obj) =>
            [(byte)((Bound)obj).Key, .. BitConverter.GetBytes(obj is Bound(SaltedKey, _) ? ++Shared[0] : Shared[0])];
    }

    private sealed class SelfContainedSerializer(ExtendedActorSystem owner) : BoundSerializer(owner)
    {
        private static readonly TextJson.JsonSerializerOptions Options = new();

        public override byte[] ToBinary(object obj)
        {
            using var bytes = new MemoryStream();
            using var writer = new BinaryWriter(bytes, Encoding.UTF8);
            writer.Write(obj is Bound part ? part.Key : throw new ArgumentException($"{obj.GetType().Name} is unknown.", nameof(obj)));
            writer.Write(TextJson.JsonSerializer.SerializeToUtf8Bytes(obj, Options));
            return bytes.ToArray();
        }
    }

    private sealed class EncryptingSerializer(ExtendedActorSystem owner) : BoundSerializer(owner)
    {
        private readonly NewtonSoftJsonSerializer _inner = new(owner);

        public byte[] Key { get; } = new byte[32];

        public override int Identifier => 7303;

        public override byte[] ToBinary(object obj)
        {
            using var aes = Aes.Create();
            aes.Key = Key;
            return [.. aes.IV, .. aes.EncryptCbc(_inner.ToBinary(obj), aes.IV)];
        }

        public override object FromBinary(byte[] bytes, string manifest) => new Secret();
    }

    private sealed class SerializerWithField(ExtendedActorSystem owner) : BoundSerializer(owner)
    {
        public List<byte> Stamps { get; } = [0];

        public override byte[] ToBinary(object obj) => [Stamps[0]];
    }

    private sealed class SerializerWithConverter(ExtendedActorSystem owner) : BoundSerializer(owner)
    {
        private readonly JsonSerializerSettings _settings = new() { Converters = [new StampingConverter()] };

        public override byte[] ToBinary(object obj) => Encoding.UTF8.GetBytes(JsonConvert.SerializeObject(obj, _settings));
    }

    private sealed class SerializerWithMutableMap(ExtendedActorSystem owner) : BoundSerializer(owner)
    {
        private static readonly Dictionary<Type, byte> Counts = [];

        public override byte[] ToBinary(object obj) => [Counts.GetValueOrDefault(obj.GetType())];
    }

    private sealed class SerializerWithReassignedType(ExtendedActorSystem owner) : BoundSerializer(owner)
    {
        public Type LastCommand { get; set; } = typeof(string);

        public override byte[] ToBinary(object obj) => Encoding.UTF8.GetBytes(LastCommand.Name);
    }

    private sealed class SerializerWithModifier(ExtendedActorSystem owner) : BoundSerializer(owner)
    {
        private readonly TextJson.JsonSerializerOptions _options = new()
        {
            TypeInfoResolver = new DefaultJsonTypeInfoResolver().WithAddedModifier(static contract =>
                contract.Properties.FirstOrDefault()?.Get = static _ => Shared[0]),
        };

        public override byte[] ToBinary(object obj) => TextJson.JsonSerializer.SerializeToUtf8Bytes(obj, _options);
    }

    private sealed class GeneratedSerializer(ExtendedActorSystem owner) : BoundSerializer(owner)
    {
        public override byte[] ToBinary(object obj) => TextJson.JsonSerializer.SerializeToUtf8Bytes(obj, BoundContext.Default.Bound);
    }

    private sealed class SerializerWithSettings(ExtendedActorSystem owner) : BoundSerializer(owner)
    {
        private readonly JsonSerializer _json = new() { ContractResolver = new DefaultContractResolver() };

        public JsonConverterCollection Converters => _json.Converters;

        public override int Identifier => 7302;

        public override byte[] ToBinary(object obj)
        {
            using var text = new StringWriter();
            _json.Serialize(text, obj);
            return Encoding.UTF8.GetBytes(text.ToString());
        }

        public override object FromBinary(byte[] bytes, string manifest) => new Configured("key");
    }
}

[TextJson.Serialization.JsonSerializable(typeof(LiveSerializerTests.Bound))]
internal sealed partial class BoundContext : TextJson.Serialization.JsonSerializerContext;
