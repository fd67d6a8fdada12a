using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Akka.Smr.Aggregates.Tests.Schemas;

/// <summary>One value, as a hand-written codec encodes it and as the schema describes it.</summary>
/// <param name="Message">The name of the message in the schema.</param>
/// <param name="Written">The codec's bytes.</param>
/// <param name="Rewrite">Decodes bytes with the codec, and encodes the result.</param>
/// <param name="Fields">The expected fields in protobuf's JSON mapping, with single quotes. Bytes are in Base64.</param>
internal sealed record CodecSample(string Message, byte[] Written, Func<byte[], byte[]> Rewrite, string Fields)
{
    public static IEnumerable<MessageDescriptor> AllMessages =>
        Proto.AggregatesReflection.Descriptor.MessageTypes.Concat(Proto.DecisionsReflection.Descriptor.MessageTypes);

    public MessageParser Parser => AllMessages.Single(message => message.Name == Message).Parser;

    public IMessage Expected => Parser.ParseJson($"{{{Fields}}}".Replace('\'', '"'));

    public static CodecSample Of<T>(string message, T value, Func<T, byte[]> write, Func<byte[], T> read, string fields) =>
        new(message, write(value), bytes => write(read(bytes)), fields);

    public override string ToString() => Message;
}
