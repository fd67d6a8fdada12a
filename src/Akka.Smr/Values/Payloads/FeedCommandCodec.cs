using Akka.Smr.Protocol.Records;
using Akka.Smr.Runtime.Protobuf;

namespace Akka.Smr.Values.Payloads;

/// <summary>Encodes a <see cref="FeedCommand"/> inside a <see cref="UserPayload"/>. The schema is in <c>frequent.proto</c>.</summary>
internal static class FeedCommandCodec
{
    private const int ExpectedBytes = 64;

    public static byte[] Write(FeedCommand command)
    {
        var writer = new ProtoWriter(ExpectedBytes);
        writer.UInt64(1, (byte)command.Action);
        writer.String(2, command.Subscription);
        writer.Int64(3, command.Sequence);
        return writer.ToArray();
    }

    public static FeedCommand Read(ReadOnlyMemory<byte> bytes)
    {
        var command = new FeedCommand(default, "", 0);
        for (var reader = new ProtoReader(bytes); reader.Next();)
        {
            command = reader.Field switch
            {
                1 => command with { Action = (FeedAction)reader.Small((int)FeedAction.DiscardWork) },
                2 => command with { Subscription = reader.String() },
                3 => command with { Sequence = reader.Int64() },
                _ => command,
            };
        }

        return command.Action == default ? throw ProtoReader.Malformed("a feed command is empty") : command;
    }
}
