using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Event;
using Akka.Serialization;
using Akka.Smr.StateMachines;
using Akka.Smr.Storage.Snapshots;
using Akka.Smr.Values.Code;
using MessagePack;
using MessagePack.Formatters;
using MessagePack.Resolvers;
using Xunit;
using Message = Akka.Smr.Tests.Serialization.Proto.CommandBatch;

namespace Akka.Smr.Tests.Snapshots;

/// <summary>Tests for which parts and serializers requests wait, because the replica takes a second view of the state to hash it.</summary>
[Trait("Category", "Slow")]
public sealed class ImmutablePartsTests() : OverlappingSnapshotTest($$"""
    akka.loglevel = WARNING
    akka.actor.serializers {
        hyperion = "{{typeof(HyperionSerializer).AssemblyQualifiedName}}"
        protobuf = "Akka.Remote.Serialization.ProtobufSerializer, Akka.Remote"
        packing = "{{typeof(DefaultPacker).AssemblyQualifiedName}}"
    }
    akka.actor.serialization-identifiers {
        "Akka.Serialization.HyperionSerializer, Akka.Serialization.Hyperion" = -5
        "Akka.Remote.Serialization.ProtobufSerializer, Akka.Remote" = 2
    }
    akka.actor.serialization-bindings {
        "{{typeof(OfHyperion).FullName}}, Akka.Smr.Tests" = hyperion
        "{{typeof(Message).FullName}}, Akka.Smr.Tests" = protobuf
        "{{typeof(Packed).FullName}}, Akka.Smr.Tests" = packing
    }
    """)
{
    private static readonly int[] Shared = [0];

    [Theory]
    [InlineData("json", 0)]
    [InlineData("hyperion", 0)]
    [InlineData("protobuf", 0)]
    [InlineData("messagepack", 0)]
    [InlineData("declared array", 0)]
    [InlineData("array", 2)]
    public void Only_parts_that_may_change_are_hashed_and_one_warning_names_the_remedy(string parts, int hashed)
    {
        var (views, warnings) = (new StrongBox<int>(), CreateTestProbe());
        Sys.EventStream.Subscribe(warnings.Ref, typeof(Warning));
        var replica = Start(Props.Create(() => new Parts(parts, views)));
        replica.Apply(Script.Command("increment"));
        var before = views.Value;

        Assert.IsType<AppendSnapshot>(EndOfSnapshot(replica));
        Assert.IsType<AppendSnapshot>(EndOfSnapshot(replica));

        Assert.Equal(2 + hashed, views.Value - before);
        var named = 0;
        warnings.Ref.Tell("end", ActorRefs.NoSender);
        while (warnings.ExpectMsg<object>() is Warning warning)
            named += warning.ToString().Contains("isStable", StringComparison.Ordinal) ? 1 : 0;
        Assert.Equal(Math.Min(hashed, 1), named);
    }

    [Theory]
    [InlineData(typeof(DefaultPacker), false)]
    [InlineData(typeof(ContractlessPacker), false)]
    [InlineData(typeof(ComposedPacker), false)]
    [InlineData(typeof(StampingPacker), true)]
    [InlineData(typeof(RegistryPacker), true)]
    public void MessagePack_is_suspected_only_with_a_formatter_that_reads_state(Type type, bool isSuspected)
    {
        var serializer = (Serializer)Activator.CreateInstance(type, Sys)!;
        Assert.Equal(isSuspected, new SerializerReads(Sys.Serialization, []).IsSuspected(serializer));

        // The library's caches are now part of the settings.
        serializer.ToBinary(new Packed(1));
        Assert.Equal(isSuspected, new SerializerReads(Sys.Serialization, []).IsSuspected(serializer));
    }

    [Fact]
    public void Formatter_in_the_default_options_or_in_an_attribute_is_inspected()
    {
        var defaults = MessagePackSerializer.DefaultOptions;
        MessagePackSerializer.DefaultOptions = StampingPacker.Options;
        try
        {
            Assert.True(new SerializerReads(Sys.Serialization, []).MayBeIn(new Packed(1)));
        }
        finally
        {
            MessagePackSerializer.DefaultOptions = defaults;
        }

        Assert.Null(new StableView(int.MaxValue).Begin([new Stamped(1)]));
    }

    [MessagePackObject]
    public sealed record Packed([property: Key(0)] int Key);

    private sealed record Stamped([property: MessagePackFormatter(typeof(StampingFormatter))] int Key);

    private sealed record OfJson(int Key);

    private sealed record OfHyperion(int Key);

    private sealed record WithArray(int[] Keys);

    private sealed class Parts : StateMachineActor
    {
        public Parts(string kind, StrongBox<int> views)
        {
            var keys = Enumerable.Range(0, 400).ToImmutableList();
            var parts = keys.ConvertAll(object (key) => kind switch
            {
                "json" => new OfJson(key),
                "hyperion" => new OfHyperion(key),
                "messagepack" => new Packed(key),
                _ => new WithArray([key]),
            });
            Command<string>(static _ => 0);
            Snapshot(Take, static () => { }, static _ => { }, isStable: kind == "declared array");

            IEnumerable<object> Take()
            {
                views.Value++;
                return kind == "protobuf" ? keys.Select(static key => new Message { Zone = $"{key}", Spans = { [key] = "a" } }) : parts;
            }
        }
    }

    private sealed class StampingFormatter : IMessagePackFormatter<int>
    {
        public void Serialize(ref MessagePackWriter writer, int value, MessagePackSerializerOptions options) =>
            writer.Write(value + Shared[0]);

        public int Deserialize(ref MessagePackReader reader, MessagePackSerializerOptions options) => reader.ReadInt32();
    }

    private abstract class Packer(ExtendedActorSystem owner) : Serializer(owner)
    {
        public override int Identifier => 7310;

        public override bool IncludeManifest => true;

        public override object FromBinary(byte[] bytes, Type type) => MessagePackSerializer.Deserialize(type, bytes)!;
    }

    private sealed class DefaultPacker(ExtendedActorSystem owner) : Packer(owner)
    {
        public override byte[] ToBinary(object obj) => MessagePackSerializer.Serialize(obj.GetType(), obj);
    }

    private sealed class ContractlessPacker(ExtendedActorSystem owner) : Packer(owner)
    {
        public override byte[] ToBinary(object obj) =>
            MessagePackSerializer.Typeless.Serialize(obj, TypelessContractlessStandardResolver.Options);
    }

    private sealed class ComposedPacker(ExtendedActorSystem owner) : Packer(owner)
    {
        private readonly MessagePackSerializerOptions _options = MessagePackSerializerOptions.Standard
            .WithResolver(CompositeResolver.Create(NativeGuidResolver.Instance, ContractlessStandardResolver.Instance))
            .WithCompression(MessagePackCompression.Lz4BlockArray);

        public override byte[] ToBinary(object obj) => MessagePackSerializer.Serialize(obj.GetType(), obj, _options);
    }

    private sealed class StampingPacker(ExtendedActorSystem owner) : Packer(owner)
    {
        public static MessagePackSerializerOptions Options { get; } = MessagePackSerializerOptions.Standard
            .WithResolver(CompositeResolver.Create([new StampingFormatter()], [StandardResolver.Instance]));

        public override byte[] ToBinary(object obj) => MessagePackSerializer.Serialize(obj.GetType(), obj, Options);
    }

    private sealed class RegistryPacker : Packer
    {
        public RegistryPacker(ExtendedActorSystem owner)
            : base(owner) => StaticCompositeResolver.Instance.Register([new StampingFormatter()], [StandardResolver.Instance]);

        public override byte[] ToBinary(object obj) => MessagePackSerializer.Serialize(
            obj.GetType(), obj, MessagePackSerializerOptions.Standard.WithResolver(StaticCompositeResolver.Instance));
    }
}
