using System.Security.Cryptography;
using Akka.Smr.Ledger.Verification.Formats;
using Akka.Smr.Ledger.Verification.Keys;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Math.EC.Rfc8032;

namespace Akka.Smr.Ledger.Verification;

/// <summary>
/// A named Ed25519 private key, optionally with an ML-DSA-44 key for checkpoints. Only <see cref="Save"/> reveals it. Thread-safe.
/// </summary>
public sealed class SigningKey
{
    internal const string Prefix = "PRIVATE+KEY+";

    private const int SeedBytes = 32;

    private readonly Ed25519PrivateKeyParameters _classical;
    private readonly MLDsaPrivateKeyParameters? _postQuantum;

    private SigningKey(string name, ReadOnlySpan<byte> seed, byte[]? postQuantumSeed)
    {
        _classical = new Ed25519PrivateKeyParameters(seed);
        _postQuantum = postQuantumSeed is null ? null : MLDsaPrivateKeyParameters.FromSeed(MLDsaParameters.ml_dsa_44, postQuantumSeed);
        PublicKey = new VerifyingKey(name, _classical.GeneratePublicKey().GetEncoded(), _postQuantum?.GetPublicKeyEncoded());
    }

    /// <inheritdoc cref="VerifyingKey.Name" />
    public string Name => PublicKey.Name;

    /// <summary>The key that verifies this key's signatures.</summary>
    public VerifyingKey PublicKey { get; }

    /// <summary>Creates a random key.</summary>
    /// <param name="name">1 to 200 printable ASCII characters, without spaces or '+'.</param>
    /// <param name="postQuantum">True to sign checkpoints with ML-DSA-44 too.</param>
    public static SigningKey Generate(string name, bool postQuantum = false) =>
        new(name, RandomNumberGenerator.GetBytes(SeedBytes), postQuantum ? RandomNumberGenerator.GetBytes(SeedBytes) : null);

    /// <summary>Creates a key from the 32 secret bytes of RFC 8032.</summary>
    public static SigningKey FromSeed(string name, ReadOnlySpan<byte> seed) => seed.Length == SeedBytes
        ? new SigningKey(name, seed, null)
        : throw new ArgumentException($"A seed must have {SeedBytes} bytes, but has {seed.Length}.", nameof(seed));

    /// <summary>Parses the line that <see cref="Save"/> writes. Go's <c>sumdb/note</c> has the same format.</summary>
    /// <exception cref="LedgerVerificationException">The key is malformed.</exception>
    public static SigningKey Parse(string text)
    {
        var parts = NoteKey.Format.Bounded(text).Trim().Split(' ', 2);
        if (!parts.All(static part => part.StartsWith(Prefix, StringComparison.Ordinal)))
            throw NoteKey.Format.Error($"a private key must start with {Prefix}. Create one with \"smr ledger keygen\"");
        var (name, seed) = NoteKey.Parse(parts[0][Prefix.Length..], NoteKey.Ed25519, SeedBytes);
        var postQuantum = parts.Length > 1 ? NoteKey.Parse(parts[1][Prefix.Length..], NoteKey.MLDsa44, SeedBytes).Material : null;
        var key = new SigningKey(name, seed, postQuantum);
        return key.Encode() == text.Trim() ? key : throw NoteKey.WrongId();
    }

    /// <summary>Reads a key from a file.</summary>
    /// <exception cref="LedgerVerificationException">The key is malformed.</exception>
    public static SigningKey Load(string file) => Parse(NoteKey.Format.ReadFile(file));

    /// <summary>Writes the key to a new file. On Unix, only its owner can read it.</summary>
    /// <exception cref="IOException">The file exists, or cannot be written.</exception>
    public void Save(string file)
    {
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, Options = FileOptions.WriteThrough };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        using var stream = new FileStream(file, options);
        stream.Write(TextFormat.Utf8.GetBytes($"{Encode()}\n"));
    }

    /// <summary>Returns the Ed25519 signature of a message, which has 64 bytes.</summary>
    public byte[] Sign(ReadOnlySpan<byte> message)
    {
        var signature = new byte[Ed25519.SignatureSize];
        _classical.Sign(Ed25519.Algorithm.Ed25519, null, message.ToArray(), 0, message.Length, signature, 0);
        return signature;
    }

    /// <summary>Returns the key's name.</summary>
    public override string ToString() => Name;

    /// <summary>Returns this key's signature lines for a checkpoint.</summary>
    internal string SignatureLines(LedgerCheckpoint checkpoint) => PublicKey.Classical.SignatureLine(Sign(checkpoint.SignedBytes))
        + PublicKey.PostQuantum?.SignatureLine(PostQuantumCosignature.Sign(_postQuantum!, Name, checkpoint));

    private string Encode() => $"{Prefix}{PublicKey.Classical with { Material = _classical.GetEncoded() }}"
        + (_postQuantum is null ? "" : $" {Prefix}{PublicKey.PostQuantum! with { Material = _postQuantum.GetSeed() }}");
}
