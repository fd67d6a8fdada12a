using System.Buffers.Binary;

namespace Akka.Smr.Persistence.Store;

/// <summary>Helpers for the numbers in the journal's keys and rows.</summary>
internal static class Numbers
{
    /// <summary>Returns the row that holds one number.</summary>
    public static byte[] ToRow(long number)
    {
        var row = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(row, number);
        return row;
    }

    public static long FromRow(byte[] row) => BinaryPrimitives.ReadInt64LittleEndian(row);

    /// <summary>Returns the exclusive bound for an inclusive one. No row has the number <see cref="long.MaxValue"/>.</summary>
    public static long After(long number) => number == long.MaxValue ? number : number + 1;
}
