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
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct SessionCommand(
    long SessionId, ReadOnlyMemory<byte> Name, long Sequence, long LowWater, ReadOnlyMemory<byte> Body)
{
    private const byte Version = 1;
    private const int HeaderBytes = 1 + (3 * sizeof(long)) + sizeof(ushort);

    /// <summary>Returns the number of bytes before the body, for a name of the given length.</summary>
    public static int BytesBeforeBody(int nameBytes) => HeaderBytes + nameBytes;

    /// <summary>Encodes the command.</summary>
    public byte[] Encode()
    {
        var bytes = new byte[BytesBeforeBody(Name.Length) + Body.Length];
        EncodeHead(bytes);
        Body.Span.CopyTo(bytes.AsSpan(BytesBeforeBody(Name.Length)));
        return bytes;
    }

    /// <summary>Encodes everything except the body, for a caller that has already written the body in place.</summary>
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
}
