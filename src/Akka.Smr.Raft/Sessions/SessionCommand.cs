using System.Buffers.Binary;

namespace Akka.Smr.Raft.Sessions;

/// <summary>
/// A command inside a session, as stored in an entry's payload. The session is identified by its id or by a name that the caller has
/// chosen. With a name, the id is zero and the first command opens the session.
/// </summary>
/// <param name="SessionId">The index of the entry that opened the session; zero if a name is used.</param>
/// <param name="Name">The name chosen by the caller; empty if an id is used.</param>
/// <param name="Sequence">The command's sequence number in the session, starting at one.</param>
/// <param name="LowWater">The low-water mark: the client has the replies to all commands up to this number and will not retry them.</param>
/// <param name="Body">The command itself.</param>
internal readonly record struct SessionCommand(
    long SessionId, ReadOnlyMemory<byte> Name, long Sequence, long LowWater, ReadOnlyMemory<byte> Body)
{
    private const byte Version = 1;

    // Its numbers are varints, so the header with the stamp is about as long as that of version 1.
    private const byte StampedVersion = 2;
    private const int HeaderBytes = 1 + (3 * sizeof(long)) + sizeof(ushort);

    /// <summary>The command's place among those of its sender. Only readers of entry version 7 can decode a command with one.</summary>
    public OrderStamp Order { get; init; }

    /// <summary>Returns the number of bytes before the body of a command without a stamp, for a name of the given length.</summary>
    public static int BytesBeforeBody(int nameBytes) => HeaderBytes + nameBytes;

    /// <summary>Encodes the command.</summary>
    public byte[] Encode()
    {
        if (!Order.IsNone)
            return EncodeStamped();
        var bytes = new byte[BytesBeforeBody(Name.Length) + Body.Length];
        EncodeHead(bytes);
        Body.Span.CopyTo(bytes.AsSpan(BytesBeforeBody(Name.Length)));
        return bytes;
    }

    /// <summary>Encodes everything except the body and the stamp, for a caller that has already written the body in place.</summary>
    /// <param name="destination">The buffer whose first <see cref="BytesBeforeBody"/> bytes are written.</param>
    /// <exception cref="ArgumentOutOfRangeException">The buffer is too short.</exception>
    /// <exception cref="OverflowException">The name has more than 65,535 bytes.</exception>
    public void EncodeHead(Span<byte> destination)
    {
        var span = destination[..BytesBeforeBody(Name.Length)];
        span[0] = Version;
        BinaryPrimitives.WriteInt64LittleEndian(span[1..], SessionId);
        BinaryPrimitives.WriteInt64LittleEndian(span[9..], Sequence);
        BinaryPrimitives.WriteInt64LittleEndian(span[17..], LowWater);
        BinaryPrimitives.WriteUInt16LittleEndian(span[25..], checked((ushort)Name.Length));
        Name.Span.CopyTo(span[HeaderBytes..]);
    }

    /// <summary>
    /// Decodes a command. Name and body refer to <paramref name="bytes"/>. Returns false if the bytes are not a valid command.
    /// </summary>
    public static bool TryDecode(ReadOnlyMemory<byte> bytes, out SessionCommand command)
    {
        command = default;
        var span = bytes.Span;
        if (span is [StampedVersion, ..])
            return TryDecodeStamped(bytes, out command);
        if (span.Length < HeaderBytes || span[0] != Version)
            return false;
        var name = BinaryPrimitives.ReadUInt16LittleEndian(span[25..]);
        if (name > span.Length - HeaderBytes)
            return false;

        command = new SessionCommand(
            BinaryPrimitives.ReadInt64LittleEndian(span[1..]),
            bytes.Slice(HeaderBytes, name),
            BinaryPrimitives.ReadInt64LittleEndian(span[9..]),
            BinaryPrimitives.ReadInt64LittleEndian(span[17..]),
            bytes[(HeaderBytes + name)..]);
        return true;
    }

    private byte[] EncodeStamped()
    {
        Span<byte> head = stackalloc byte[1 + OrderStamp.MaxBytes + (4 * Varint.MaxBytes)];
        head[0] = StampedVersion;
        var length = 1;
        Order.Write(head, ref length);
        Varint.Write(head, ref length, SessionId);
        Varint.Write(head, ref length, Sequence);
        Varint.Write(head, ref length, Sequence - LowWater);
        Varint.Write(head, ref length, Name.Length);
        return [.. head[..length], .. Name.Span, .. Body.Span];
    }

    private static bool TryDecodeStamped(ReadOnlyMemory<byte> bytes, out SessionCommand command)
    {
        var span = bytes.Span;
        var offset = 1;
        if (!OrderStamp.TryRead(span, ref offset, out var order) || !Varint.TryRead(span, ref offset, out var session)
            || !Varint.TryRead(span, ref offset, out var sequence) || !Varint.TryRead(span, ref offset, out var toLowWater)
            || !Varint.TryRead(span, ref offset, out var name) || name is < 0 or > ushort.MaxValue || name > span.Length - offset)
        {
            command = default;
            return false;
        }

        command = new(session, bytes.Slice(offset, (int)name), sequence, sequence - toLowWater, bytes[(offset + (int)name)..])
        {
            Order = order,
        };
        return true;
    }
}
