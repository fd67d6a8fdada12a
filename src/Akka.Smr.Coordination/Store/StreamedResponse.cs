using System.Buffers;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.StateMachines;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Store;

/// <summary>Writes exactly the bytes that protobuf would write for a response if it held its omitted entries.</summary>
/// <param name="response">The response to a transaction, a range or a deletion.</param>
/// <param name="omitted">The omitted entries of the response and of the responses in it, by reference.</param>
internal sealed class StreamedResponse(IMessage response, Dictionary<object, OmittedEntries> omitted) : IStreamedReply
{
    private const int MaxPrefixBytes = 6;

    public object Empty => response.Descriptor.Parser.ParseFrom(ByteString.Empty);

    public long Length => SizeOf(response);

    public void WriteTo(IBufferWriter<byte> destination) => Write(response, destination);

    private static TxnResponse HeadOf(TxnResponse transaction) => new() { Header = transaction.Header, Succeeded = transaction.Succeeded };

    private static IMessage ContentOf(ResponseOp operation) =>
        operation.ResponseRange ?? operation.ResponsePut ?? operation.ResponseDeleteRange ?? (IMessage)operation.ResponseTxn;

    private long SizeOf(IMessage message) => message switch
    {
        TxnResponse transaction => HeadOf(transaction).CalculateSize() + transaction.Responses.Sum(FieldSizeOf),
        ResponseOp operation => FieldSizeOf(ContentOf(operation)),
        _ => message.CalculateSize() + omitted.GetValueOrDefault(message).Bytes,
    };

    // All fields written here have a tag of one byte.
    private long FieldSizeOf(IMessage message)
    {
        var size = SizeOf(message);
        return 1 + CodedOutputStream.ComputeInt64Size(size) + size;
    }

    private void Write(IMessage message, IBufferWriter<byte> destination)
    {
        switch (message)
        {
            case TxnResponse transaction:
                HeadOf(transaction).WriteTo(destination);
                WriteFields(TxnResponse.ResponsesFieldNumber, transaction.Responses, destination);
                break;
            case ResponseOp operation:
                WriteFields((int)operation.ResponseCase, [ContentOf(operation)], destination);
                break;
            case RangeResponse range when omitted.TryGetValue(range, out var entries):
                new RangeResponse { Header = range.Header }.WriteTo(destination);
                WriteFields(RangeResponse.KvsFieldNumber, entries.Entries, destination);
                new RangeResponse { More = range.More, Count = range.Count }.WriteTo(destination);
                break;
            case DeleteRangeResponse deletion when omitted.TryGetValue(deletion, out var entries):
                deletion.WriteTo(destination);
                WriteFields(DeleteRangeResponse.PrevKvsFieldNumber, entries.Entries, destination);
                break;
            default:
                message.WriteTo(destination);
                break;
        }
    }

    private void WriteFields(int number, IEnumerable<IMessage> messages, IBufferWriter<byte> destination)
    {
        foreach (var message in messages)
        {
            var prefix = destination.GetSpan(MaxPrefixBytes);
            prefix[0] = (byte)WireFormat.MakeTag(number, WireFormat.WireType.LengthDelimited);
            var length = 1;
            var size = SizeOf(message);
            for (; size >= 0x80; size >>= 7)
                prefix[length++] = (byte)(size | 0x80);
            prefix[length++] = (byte)size;
            destination.Advance(length);
            Write(message, destination);
        }
    }
}
