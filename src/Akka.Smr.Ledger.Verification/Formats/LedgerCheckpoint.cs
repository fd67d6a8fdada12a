using System.Buffers.Binary;
using Akka.Smr.Ledger.Verification.Formats;
using Akka.Smr.Ledger.Verification.Keys;

namespace Akka.Smr.Ledger.Verification;

/// <summary>
/// The signed size and root of a ledger, in the format of c2sp.org/tlog-checkpoint. Parsing checks no signature; a
/// <see cref="LedgerVerifier"/> does.
/// </summary>
public sealed class LedgerCheckpoint
{
    private const int MaxSignatures = 100;

    private readonly string _body;
    private readonly string _signatureLines;
    private readonly Dictionary<(string Name, uint Id), byte[]> _signatures = [];

    private LedgerCheckpoint(string body, string signatureLines)
    {
        (_body, _signatureLines) = (body, signatureLines);
        if (body.Split('\n', 4) is not [{ Length: > 0 } origin, var size, var root, _])
            throw Format.Error("it must start with three lines: the origin, the size and the root");
        if (TextFormat.Utf8.GetByteCount(origin) > byte.MaxValue)
            throw Format.Error($"its origin has more than {byte.MaxValue} bytes");
        (Origin, Size, Root) = (origin, Format.Number(size, "the size"), Format.Hash(root, "the root"));
        if (signatureLines.AsSpan().Count('\n') > MaxSignatures)
            throw Format.Error($"it has more than {MaxSignatures} signatures");
        foreach (var line in signatureLines.Split('\n')[..^1])
        {
            if (line.Split(' ', 3) is not ["—", { Length: > 0 } name, var encoded]
                || Format.Base64(encoded, "a signature") is not { Length: > sizeof(uint) } bytes)
                throw Format.Error("a signature line must have an em dash, a name and a signature");
            _signatures.TryAdd((name, BinaryPrimitives.ReadUInt32BigEndian(bytes)), bytes[sizeof(uint)..]);
        }
    }

    /// <summary>The name of one history: the policy's origin, a slash and an id.</summary>
    public string Origin { get; }

    /// <summary>The number of entries.</summary>
    public long Size { get; }

    /// <summary>The RFC 6962 hash of the entries.</summary>
    public ReadOnlyMemory<byte> Root { get; }

    internal static TextFormat Format { get; } = new("checkpoint", 128 << 10);

    internal byte[] SignedBytes => TextFormat.Utf8.GetBytes(_body);

    /// <summary>The last part of the origin, which also starts the paths of its tiles.</summary>
    internal string OriginId => LedgerPaths.IdOf(Origin);

    /// <summary>Parses a signed note.</summary>
    /// <exception cref="LedgerVerificationException">The note is malformed.</exception>
    public static LedgerCheckpoint Parse(string note)
    {
        if (Format.Bounded(note).Any(static one => char.IsControl(one) && one != '\n'))
            throw Format.Error("it has a control character. Lines must end with a line feed alone");
        return note.Split("\n\n", 2) is [var body, [.., '\n'] signatures]
            ? new LedgerCheckpoint($"{body}\n", signatures)
            : throw Format.Error("it must end with an empty line, signature lines and a line feed");
    }

    /// <summary>Reads a signed note from a file.</summary>
    /// <exception cref="LedgerVerificationException">The note is malformed.</exception>
    public static LedgerCheckpoint Load(string file) => Parse(Format.ReadFile(file));

    /// <summary>Returns the signed note.</summary>
    public override string ToString() => $"{_body}\n{_signatureLines}";

    internal static LedgerCheckpoint Unsigned(string origin, long size, ReadOnlySpan<byte> root) =>
        new($"{origin}\n{size}\n{Convert.ToBase64String(root)}\n", "");

    internal LedgerCheckpoint With(IEnumerable<string> signatureLines) => Parse($"{this}{string.Concat(signatureLines)}");

    /// <summary>Returns the note with only the signatures of some keys.</summary>
    internal LedgerCheckpoint WithOnly(IEnumerable<NoteKey> keys) =>
        new(_body, string.Concat(keys.Select(key => SignatureOf(key) is { } signature ? key.SignatureLine(signature) : "")));

    internal byte[]? SignatureOf(NoteKey key) => _signatures.GetValueOrDefault((key.Name, key.Id));

    /// <summary>Returns the signature lines of one key that has signed, and no others.</summary>
    internal string LinesOf(VerifyingKey key) =>
        key.Classical.SignatureLine(SignatureOf(key.Classical)) + key.PostQuantum?.SignatureLine(SignatureOf(key.PostQuantum));

    internal bool HasRoot(byte[]? root) => Root.Span.SequenceEqual(root);
}
