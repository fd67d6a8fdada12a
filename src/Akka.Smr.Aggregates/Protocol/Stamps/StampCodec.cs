using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Extensibility;
using Akka.Smr.Runtime.Protobuf;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Aggregates.Protocol.Stamps;

/// <summary>
/// Encodes the queries at a stamp and their pages as protocol buffers. See <c>StampQuery</c> and <c>StampPage</c> in
/// <c>aggregates.proto</c>. Field 1 is unused, because a shard takes it for the id of an addressed aggregate.
/// </summary>
internal static class StampCodec
{
    private const int ExpectedBytes = 512;

    public static byte[] Write(StampQuery query, Akka.Serialization.Serialization serialization)
    {
        var writer = new ProtoWriter(ExpectedBytes);
        writer.Fixed64(2, query.Stamp);
        foreach (var (id, inner) in (query as ReadAtStamp)?.Reads ?? [])
        {
            var message = EntityMessages.EncodeNested(serialization, inner);
            var start = writer.Begin(3, message.Length);
            writer.String(1, id);
            writer.Bytes(2, message);
            writer.End(start);
        }

        if (query is ScanAtStamp scan)
        {
            writer.Bytes(4, EntityMessages.EncodeNested(serialization, scan.Query));
            writer.Int64(5, scan.From.Slice);
            writer.Bytes(6, scan.From.After.Span);
        }

        return writer.ToArray();
    }

    public static StampQuery ReadQuery(byte[] bytes, Akka.Serialization.Serialization serialization)
    {
        var (stamp, reads, scanned, position) = (0L, new List<(string, object)>(), (object?)null, default(ScanPosition));
        for (var reader = new ProtoReader(bytes); reader.Next();)
        {
            if (reader.Field == 2)
                stamp = TransactionFields.ReadStamp(ref reader);
            else if (reader.Field == 3)
                reads.Add(ReadEnvelope(reader.Bytes().ToArray(), serialization));
            else if (reader.Field == 4)
                scanned = UserPayload.Decode(serialization, reader.Bytes());
            else if (reader.Field == 5)
                position = position with { Slice = reader.Small(Slices.Count - 1) };
            else if (reader.Field == 6)
                position = position with { After = reader.Bytes() };
        }

        return scanned is not null ? new ScanAtStamp(stamp, scanned, position)
            : reads.Count > 0 ? new ReadAtStamp(stamp, reads)
            : throw ProtoReader.Malformed("a read at a stamp has no query");
    }

    public static byte[] Write(StampPage page)
    {
        var writer = new ProtoWriter(ExpectedBytes);
        writer.Int64(2, (int)page.Status);
        writer.String(3, page.Detail);
        foreach (var (id, result, refusal) in page.Answers)
        {
            var start = writer.Begin(4, result.Reply.Length);
            writer.String(1, id);
            TransactionFields.Write(ref writer, 2, [result]);
            if (refusal is not null)
                writer.String(3, refusal, keepEmpty: true);
            writer.End(start);
        }

        writer.Int64(5, page.Next.Slice);
        writer.Bytes(6, page.Next.After.Span);
        writer.Bool(7, page.EndsShard);
        return writer.ToArray();
    }

    public static StampPage ReadPage(byte[] bytes)
    {
        var answers = new List<StampAnswer>();
        var page = new StampPage(StampStatus.Done) { Answers = answers };
        for (var reader = new ProtoReader(bytes); reader.Next();)
        {
            if (reader.Field == 2)
                page = page with { Status = (StampStatus)reader.Small((int)StampStatus.NotHandled) };
            else if (reader.Field == 3)
                page = page with { Detail = reader.String() };
            else if (reader.Field == 4)
                answers.Add(ReadAnswer(reader.Message()));
            else if (reader.Field == 5)
                page = page with { Next = page.Next with { Slice = reader.Small(Slices.Count) } };
            else if (reader.Field == 6)
                page = page with { Next = page.Next with { After = reader.Bytes().ToArray() } };
            else if (reader.Field == 7)
                page = page with { EndsShard = reader.Bool() };
        }

        return page;
    }

    private static (string Id, object Query) ReadEnvelope(byte[] bytes, Akka.Serialization.Serialization serialization)
    {
        var envelope = new Serialization.AggregateEnvelopeCodec(bytes, serialization);
        return (envelope.Id, envelope.Message);
    }

    private static StampAnswer ReadAnswer(ProtoReader reader)
    {
        var (id, result, refusal) = ("", (StepResult?)null, (string?)null);
        while (reader.Next())
        {
            if (reader.Field == 1)
                id = reader.String();
            else if (reader.Field == 2)
                result = TransactionFields.ReadResult(reader.Message());
            else if (reader.Field == 3)
                refusal = reader.String();
        }

        return new StampAnswer(id, result ?? new StepResult(0, [], default), refusal);
    }
}
