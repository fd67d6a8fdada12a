using System.Buffers.Binary;
using Google.Protobuf;

namespace Akka.Remote.Sockets.Framing;

/// <summary>The wire format of DotNetty's TCP transport: the payload's length in four bytes, and then the payload.</summary>
/// <param name="MaxFrameBytes">The maximum size of a frame. As in DotNetty, it includes the header.</param>
/// <param name="IsBigEndian">The byte order of the header.</param>
internal sealed record FrameFormat(int MaxFrameBytes, bool IsBigEndian)
{
    public const int HeaderBytes = 4;

    public int MaxPayloadBytes => MaxFrameBytes - HeaderBytes;

    /// <summary>
    /// The limit that Akka.Remote applies to a message. After that check it wraps the message in a protobuf field, with a tag and a length.
    /// The limit leaves room for both, because the receiver closes the connection on an oversized frame.
    /// </summary>
    public int MaxMessageBytes => MaxPayloadBytes - 1 - CodedOutputStream.ComputeLengthSize(MaxPayloadBytes);

    public void WriteHeader(Span<byte> header, int payloadBytes)
    {
        if (IsBigEndian)
            BinaryPrimitives.WriteInt32BigEndian(header, payloadBytes);
        else
            BinaryPrimitives.WriteInt32LittleEndian(header, payloadBytes);
    }

    /// <summary>Returns the payload's length. Throws an <see cref="InvalidDataException"/> if the frame is oversized.</summary>
    public int ReadHeader(ReadOnlySpan<byte> header)
    {
        var length = IsBigEndian ? BinaryPrimitives.ReadUInt32BigEndian(header) : BinaryPrimitives.ReadUInt32LittleEndian(header);
        return length <= MaxPayloadBytes ? (int)length : throw new InvalidDataException(
            $"The peer announced a frame of {length + (long)HeaderBytes} bytes, and maximum-frame-size is {MaxFrameBytes} bytes. "
            + "Use the same maximum-frame-size, byte-order and enable-ssl on all nodes.");
    }
}
