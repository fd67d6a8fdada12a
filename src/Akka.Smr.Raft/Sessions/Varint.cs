namespace Akka.Smr.Raft.Sessions;

/// <summary>Reads and writes numbers in groups of seven bits, the lowest first, as protocol buffers do.</summary>
internal static class Varint
{
    public const int MaxBytes = 10;

    public static void Write(Span<byte> destination, ref int offset, long value)
    {
        var rest = (ulong)value;
        for (; rest >= 0x80; rest >>= 7)
            destination[offset++] = (byte)(rest | 0x80);
        destination[offset++] = (byte)rest;
    }

    /// <summary>Returns false if the number is incomplete or too long.</summary>
    public static bool TryRead(ReadOnlySpan<byte> source, ref int offset, out long value)
    {
        value = 0;
        for (var shift = 0; shift < 64 && offset < source.Length; shift += 7)
        {
            var next = source[offset++];
            value |= (long)(next & 0x7F) << shift;
            if (next < 0x80)
                return true;
        }

        return false;
    }
}
