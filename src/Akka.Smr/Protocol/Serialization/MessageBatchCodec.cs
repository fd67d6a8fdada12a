using Akka.Smr.Protocol.Messages;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>Serializes a batch of messages of many groups.</summary>
internal static class MessageBatchCodec
{
    // Tags, lengths and two incarnations.
    private const int OverheadBytes = 48;

    /// <summary>Returns an upper bound on the encoded size. Actor names and manifests are ASCII.</summary>
    public static int MostBytesOf(in BatchedMessage letter) => OverheadBytes + letter.To.Name.Length + letter.From.Name.Length + letter.Manifest.Length + letter.Message.Length;

    public static byte[] Write(MessageBatch packet)
    {
        var writer = new ProtoWriter(packet.Letters.Sum(static letter => MostBytesOf(letter)));
        foreach (var letter in packet.Letters)
        {
            var start = writer.Begin(1, MostBytesOf(letter));
            writer.String(1, letter.To.Name);
            writer.Int64(2, letter.To.Uid);
            writer.String(3, letter.From.Name);
            writer.Int64(4, letter.From.Uid);
            writer.String(5, letter.Manifest);
            writer.Bytes(6, letter.Message);
            writer.End(start);
        }

        return writer.ToArray();
    }

    public static MessageBatch Read(ReadOnlyMemory<byte> bytes)
    {
        var letters = new List<BatchedMessage>();
        for (var reader = new ProtoReader(bytes); reader.Next();)
        {
            if (reader.Field == 1)
                letters.Add(ReadLetter(reader.Message()));
        }

        return new MessageBatch(letters);
    }

    private static BatchedMessage ReadLetter(ProtoReader reader)
    {
        string to = "", from = "", manifest = "";
        long toUid = 0, fromUid = 0;
        byte[] message = [];
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case 1:
                    to = reader.String();
                    break;
                case 2:
                    toUid = reader.Int64();
                    break;
                case 3:
                    from = reader.String();
                    break;
                case 4:
                    fromUid = reader.Int64();
                    break;
                case 5:
                    manifest = reader.String();
                    break;
                case 6:
                    // Copy the bytes: log entries refer to their source buffer, and an entry that stays in an idle group's log must not
                    // keep the whole batch alive.
                    message = reader.Bytes().ToArray();
                    break;
            }
        }

        return IsName(to) && IsName(from)
            ? new BatchedMessage(new ActorEndpoint(to, toUid), new ActorEndpoint(from, fromUid), manifest, message)
            : throw ProtoReader.Malformed("a batched message has no valid sender or recipient name");
    }

    // Akka.NET would parse the text after '#' as the actor's uid.
    private static bool IsName(string name) => name.Length > 0 && !name.Contains('#', StringComparison.Ordinal);
}
