using System.Buffers.Binary;
using System.Numerics;
using Microsoft.Data.Sqlite;

namespace AuditedBank;

/// <summary>Edits a stopped member's table file. It corrects the row's checksum, or the member would simply repair the row.</summary>
internal static class Insider
{
    public static void Replace(string dataFolder, byte[] original, byte[] forged)
    {
        var file = Directory.GetFiles(Path.Combine(dataFolder, "tables"), "*.db", SearchOption.AllDirectories).Single();
        using var database = new SqliteConnection($"Data Source={file};Pooling=False");
        database.Open();
        using var find = new SqliteCommand("SELECT k, v FROM rows WHERE instr(k, CAST('entries' AS BLOB)) AND instr(v, $text)", database);
        find.Parameters.AddWithValue("$text", original);
        byte[] key, row;
        using (var found = find.ExecuteReader())
            (key, row) = found.Read() ? ((byte[])found[0], (byte[])found[1]) : throw new InvalidDataException($"{file} lacks the entry.");

        forged.CopyTo(row, row.AsSpan().IndexOf(original));
        var start = BitOperations.Crc32C(uint.MaxValue, ((uint)(key.Length - 1) << 8) | key[0]);
        BinaryPrimitives.WriteUInt32LittleEndian(row, ~key[1..].Concat(row[sizeof(uint)..]).Aggregate(start, BitOperations.Crc32C));

        using var update = new SqliteCommand("UPDATE rows SET v = $v WHERE k = $k", database);
        update.Parameters.AddRange([new SqliteParameter("$k", key), new SqliteParameter("$v", row)]);
        update.ExecuteNonQuery();
    }
}
