using CsCheck;

namespace Akka.Smr.TestSupport.Parsers;

/// <summary>Generates damaged copies of valid input: cut, flipped, with bytes inserted or removed, or with extreme numbers.</summary>
public static class ByteDamage
{
    // Lengths and counts that overflow, turn negative or request much memory: as int32, int64 and varint, little-endian.
    private static readonly Gen<byte[]> Extremes = Gen.OneOf(
        "00", "01", "02", "7F", "80", "FF", "FFFF", "00000000", "00000001", "FFFFFF7F", "FFFFFFFF", "00000080", "FFFFFFE8",
        "0000000100000000", "0000000001000000", "FFFFFFFFFFFFFF7F", "FFFFFFFFFFFFFFFF", "0000000000000080",
        "80808008", "FFFFFFFF07", "FFFFFFFF0F", "FFFFFFFFFFFFFFFF7F", "FFFFFFFFFFFFFFFFFF01").Select(Convert.FromHexString);

    private static readonly Gen<Edit[]> Edits = Gen
        .Select(Gen.Enum<Kind>(), Gen.UInt.Uniform, Gen.OneOf<byte[]>(Extremes, Gen.Byte.Array[1, 4]))
        .Select(static (kind, position, bytes) => new Edit(kind, position, bytes))
        .Array[1, 2];

    private enum Kind
    {
        Cut,
        Flip,
        Insert,
        Remove,
        Overwrite,

        // Repeats one part of the input in another place, which produces duplicate keys.
        Copy,
    }

    /// <summary>The input after one or two edits.</summary>
    public static Gen<byte[]> Of(byte[] valid) => Edits.Select(edits => edits.Aggregate(valid, Apply));

    private static byte[] Apply(byte[] bytes, Edit edit)
    {
        if (bytes.Length == 0)
            return edit.Bytes;
        var at = (int)(edit.Position % bytes.Length);
        var from = (int)((edit.Position >> 16) % bytes.Length);
        return edit.Kind switch
        {
            Kind.Cut => bytes[..at],
            Kind.Flip => Overwrite(bytes, at, [(byte)(bytes[at] ^ (1 << (edit.Bytes[0] & 7)))]),
            Kind.Insert => [.. bytes[..at], .. edit.Bytes, .. bytes[at..]],
            Kind.Remove => [.. bytes[..at], .. bytes.Skip(at + edit.Bytes.Length)],
            Kind.Overwrite => Overwrite(bytes, at, edit.Bytes),
            _ => Overwrite(bytes, at, [.. bytes.Skip(from).Take(edit.Bytes.Length)]),
        };
    }

    private static byte[] Overwrite(byte[] bytes, int at, byte[] part) => [.. bytes[..at], .. part, .. bytes.Skip(at + part.Length)];

    private readonly record struct Edit(Kind Kind, uint Position, byte[] Bytes);
}
