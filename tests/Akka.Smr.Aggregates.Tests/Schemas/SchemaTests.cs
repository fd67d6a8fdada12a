using System.Collections;
using Google.Protobuf;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Schemas;

/// <summary>Compares the hand-written codecs with the code generated from aggregates.proto and decisions.proto.</summary>
[Collection(nameof(OneSystem))]
public sealed class SchemaTests(OneSystem one)
{
    private readonly List<CodecSample> _samples =
        [.. new CodecSamples(one.System).All, .. LinkSamples.All(one.System.Serialization), .. PositionSamples.All()];

    // Equality includes the fields that the schema does not know.
    [Fact]
    public void Generated_code_reads_what_the_codecs_write() =>
        Assert.All(_samples, sample => Assert.Equal(sample.Expected, sample.Parser.ParseFrom(sample.Written)));

    [Fact]
    public void Codecs_read_what_generated_code_writes() =>
        Assert.All(_samples, sample => Assert.Equal(sample.Written, sample.Rewrite(sample.Expected.ToByteArray())));

    [Fact]
    public void Every_field_of_the_schemas_is_set_in_a_sample() => Assert.Empty(CodecSample.AllMessages
        .SelectMany(message => message.Fields.InDeclarationOrder(), (_, field) => field.FullName)
        .Except(_samples.SelectMany(sample => FieldsSetIn(sample.Expected))));

    private static IEnumerable<string> FieldsSetIn(IMessage message) =>
        from field in message.Descriptor.Fields.InDeclarationOrder()
        let value = field.Accessor.GetValue(message)
        where !Equals(value, field.Accessor.GetValue(message.Descriptor.Parser.ParseFrom(ByteString.Empty)))
        from name in (value as IList ?? new[] { value }).OfType<IMessage>().SelectMany(FieldsSetIn).Append(field.FullName)
        select name;
}
