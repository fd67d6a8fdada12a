using Akka.Remote.Sockets.IO;
using Google.Protobuf;

namespace Akka.Remote.Sockets.Framing;

/// <summary>
/// Splits a byte stream into payloads. It does no I/O. Its memory grows with the bytes that have arrived, not with the length that a header
/// announces. It is not thread-safe.
/// </summary>
/// <param name="format">The wire format.</param>
/// <param name="deliver">Receives each payload. Empty frames are skipped, as in DotNetty.</param>
internal sealed class FrameDecoder(FrameFormat format, Action<ByteString> deliver)
{
    private readonly ByteQueue _incomplete = new();

    /// <summary>Decodes the next bytes of the stream. Throws an <see cref="InvalidDataException"/> at an oversized frame.</summary>
    public void Decode(ReadOnlySpan<byte> bytes)
    {
        if (_incomplete.Length == 0)
        {
            _incomplete.Append(bytes[DeliverCompleteFrames(bytes)..]);
            return;
        }

        _incomplete.Append(bytes);
        _incomplete.Remove(DeliverCompleteFrames(_incomplete.Bytes));
    }

    /// <summary>Returns the number of bytes consumed.</summary>
    private int DeliverCompleteFrames(ReadOnlySpan<byte> bytes)
    {
        var rest = bytes;
        while (rest.Length >= FrameFormat.HeaderBytes)
        {
            var length = format.ReadHeader(rest);
            if (rest.Length - FrameFormat.HeaderBytes < length)
                break;
            if (length > 0)
                deliver(ByteString.CopyFrom(rest.Slice(FrameFormat.HeaderBytes, length)));
            rest = rest[(FrameFormat.HeaderBytes + length)..];
        }

        return bytes.Length - rest.Length;
    }
}
