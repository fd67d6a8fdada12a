using System.Buffers.Binary;
using System.Security.Cryptography;
using Akka.Smr.Ledger.Verification.Formats;

namespace Akka.Smr.Ledger.Verification.Keys;

/// <summary>A key in the text form of c2sp.org/signed-note: <c>name+id+base64(type, material)</c>.</summary>
internal sealed record NoteKey(string Name, uint Id, byte Type, byte[] Material)
{
    public const byte Ed25519 = 1;
    public const byte Ed25519Cosignature = 4;
    public const byte MLDsa44 = 6;

    public static TextFormat Format { get; } = new("key", 16 << 10);

    public static NoteKey OfPublic(string name, byte type, byte[] material)
    {
        var hash = SHA256.HashData([.. TextFormat.Utf8.GetBytes(Format.Name(name, "its name")), (byte)'\n', type, .. material]);
        return new NoteKey(name, BinaryPrimitives.ReadUInt32BigEndian(hash), type, material);
    }

    /// <summary>Returns the name and the material. The caller checks the id by printing the key again.</summary>
    public static (string Name, byte[] Material) Parse(string text, byte type, int length)
    {
        if (text.Split('+', 3) is not [var name, _, var encoded])
            throw Format.Error("it must have the form name+id+base64");
        var bytes = Format.Base64(encoded, "its last part");
        return bytes.Length == length + 1 && bytes[0] == type
            ? (name, bytes[1..])
            : throw Format.Error($"it must be an {(type == Ed25519 ? "Ed25519" : "ML-DSA-44")} key of {length} bytes");
    }

    public static LedgerVerificationException WrongId() =>
        Format.Error("its id does not match its name and content. Copy the key again, and do not rename it");

    public string SignatureLine(ReadOnlySpan<byte> signature)
    {
        Span<byte> id = stackalloc byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(id, Id);
        return $"— {Name} {Convert.ToBase64String([.. id, .. signature])}\n";
    }

    public override string ToString() => $"{Name}+{Id:x8}+{Convert.ToBase64String([Type, .. Material])}";
}
