using System.Buffers.Binary;

namespace Akka.Smr.Raft.Sessions;

/// <summary>
/// A command inside a session, as it stands in an entry's payload. The session is named by its id, or by a name that the caller
/// has chosen; then the id is zero, and the first command opens it.
/// </summary>
/// <param name="SessionId">The index of the entry that opened it; zero with a name.</param>
/// <param name="Name">The name chosen by the caller; empty with an id.</param>
/// <param name="Sequence">Counts the client's commands, from one.</param>
/// <param name="LowWater">The client has the replies to all commands up to here, and will not ask for them again.</param>
/// <param name="Body">The command itself.</param>
public readonly record struct SessionCommand(long SessionId, ReadOnlyMemory<byte> Name, long Sequence, long LowWater, ReadOnlyMemory<byte> Body)
{
    private const byte Version = 1;
    private const int HeaderBytes = 1 + (3 * sizeof(long)) + sizeof(ushort);

    /// <summary>How many bytes stand before the body, with a name of so many bytes.</summary>
    public static int BytesBeforeBody(int nameBytes) => HeaderBytes + nameBytes;

    /// <summary>Encodes the command.</summary>
    public byte[] Encode()
    {
        var bytes = new byte[BytesBeforeBody(Name.Length) + Body.Length];
        EncodeHead(bytes);
        Body.Span.CopyTo(bytes.AsSpan(BytesBeforeBody(Name.Length)));
        return bytes;
    }

    /// <summary>Encodes all but the body, for a caller whose body is in its place already.</summary>
    /// <param name="destination">Its first <see cref="BytesBeforeBody"/> bytes are written.</param>
    /// <exception cref="ArgumentOutOfRangeException">It has fewer.</exception>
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

    /// <summary>Decodes a command; name and body refer to <paramref name="bytes"/>. Returns false for anything else.</summary>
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
