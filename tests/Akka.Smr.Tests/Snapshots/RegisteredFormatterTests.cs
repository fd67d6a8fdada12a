using Akka.Smr.Tests.Snapshots;
using Akka.Smr.Values.Code;
using MessagePack;
using MessagePack.Formatters;
using Xunit;

[assembly: GeneratedAssemblyMessagePackResolver]

namespace Akka.Smr.Tests.Snapshots;

/// <summary>Tests the formatters that MessagePack 3 uses without a setting or an attribute on the type.</summary>
public sealed class RegisteredFormatterTests
{
    private static readonly int[] Shared = [0];

    [Fact]
    public void Part_is_stable_unless_a_formatter_in_its_assembly_reads_state()
    {
        Assert.NotNull(new StableView(int.MaxValue).Begin([new Plain(1)]));
        Assert.Null(new StableView(int.MaxValue).Begin([new Stamped(1)]));
    }

    public sealed record Plain(int Key);

    public sealed record Stamped(int Key);

    public sealed class PlainFormatter : IMessagePackFormatter<Plain>
    {
        private static ReadOnlySpan<byte> Name => [163, 75, 101, 121];

        public void Serialize(ref MessagePackWriter writer, Plain value, MessagePackSerializerOptions options)
        {
            writer.WriteRaw(Name);
            options.Resolver.GetFormatterWithVerify<int>().Serialize(ref writer, value.Key, options);
        }

        public Plain Deserialize(ref MessagePackReader reader, MessagePackSerializerOptions options) => throw new NotSupportedException();
    }

    public sealed class StampedFormatter : IMessagePackFormatter<Stamped>
    {
        public void Serialize(ref MessagePackWriter writer, Stamped value, MessagePackSerializerOptions options) =>
            writer.Write(value.Key + Shared[0]);

        public Stamped Deserialize(ref MessagePackReader reader, MessagePackSerializerOptions options) => throw new NotSupportedException();
    }
}

/// <summary>Has the name of the attribute that the source generator of MessagePack 3 puts on an assembly.</summary>
[AttributeUsage(AttributeTargets.Assembly)]
internal sealed class GeneratedAssemblyMessagePackResolverAttribute : Attribute;
