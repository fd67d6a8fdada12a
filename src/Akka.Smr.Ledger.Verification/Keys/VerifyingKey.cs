using Akka.Smr.Ledger.Verification.Keys;
using Org.BouncyCastle.Math.EC.Rfc8032;

namespace Akka.Smr.Ledger.Verification;

/// <summary>
/// A named Ed25519 public key, optionally with an ML-DSA-44 key for checkpoints. Two keys are equal if their Ed25519 keys are, whatever
/// their names. Thread-safe.
/// </summary>
public sealed class VerifyingKey : IEquatable<VerifyingKey>
{
    private readonly Ed25519.PublicPoint _point;

    internal VerifyingKey(string name, byte[] classical, byte[]? postQuantum)
    {
        _point = (classical.Length == Ed25519.PublicKeySize ? Ed25519.ValidatePublicKeyFullExport(classical, 0) : null)
            ?? throw NoteKey.Format.Error("it is not a valid Ed25519 public key");
        Classical = NoteKey.OfPublic(name, NoteKey.Ed25519, classical);
        PostQuantum = postQuantum is null ? null : NoteKey.OfPublic(name, NoteKey.MLDsa44, postQuantum);
    }

    /// <summary>The name that appears in signatures.</summary>
    public string Name => Classical.Name;

    /// <summary>The 32 bytes of the Ed25519 key.</summary>
    public ReadOnlyMemory<byte> Bytes => Classical.Material;

    internal NoteKey Classical { get; }

    internal NoteKey? PostQuantum { get; }

    /// <summary>Creates a key from the 32 bytes of an Ed25519 public key.</summary>
    /// <exception cref="LedgerVerificationException">The name or the key is malformed.</exception>
    public static VerifyingKey FromBytes(string name, ReadOnlySpan<byte> bytes) => new(name, bytes.ToArray(), null);

    /// <summary>Parses the result of <see cref="ToString"/>.</summary>
    /// <exception cref="LedgerVerificationException">The key is malformed.</exception>
    public static VerifyingKey Parse(string text)
    {
        if (NoteKey.Format.Bounded(text).Contains(SigningKey.Prefix, StringComparison.Ordinal))
            throw NoteKey.Format.Error("it is a private key. Use its public key");
        var parts = text.Trim().Split(' ', 2, StringSplitOptions.TrimEntries);
        var (name, classical) = NoteKey.Parse(parts[0], NoteKey.Ed25519, Ed25519.PublicKeySize);
        var postQuantum = parts.Length > 1 ? NoteKey.Parse(parts[1], NoteKey.MLDsa44, PostQuantumCosignature.PublicKeyBytes) : default;
        var key = new VerifyingKey(name, classical, postQuantum.Material);
        return key.ToString() == string.Join(' ', parts) ? key : throw NoteKey.WrongId();
    }

    /// <summary>Returns true if a signature is this key's Ed25519 signature of a message.</summary>
    public bool Verify(ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature) =>
        signature.Length == Ed25519.SignatureSize && Ed25519.Verify(signature.ToArray(), 0, _point, message.ToArray(), 0, message.Length);

    /// <inheritdoc />
    public bool Equals(VerifyingKey? other) => other is not null && Bytes.Span.SequenceEqual(other.Bytes.Span);

    /// <inheritdoc />
    public override bool Equals(object? obj) => Equals(obj as VerifyingKey);

    /// <inheritdoc />
    public override int GetHashCode() => BitConverter.ToInt32(Bytes.Span);

    /// <summary>Returns the verifier key of c2sp.org/signed-note. An ML-DSA key follows after a space.</summary>
    public override string ToString() => PostQuantum is null ? $"{Classical}" : $"{Classical} {PostQuantum}";

    /// <summary>Returns true if a checkpoint has a valid signature of each of this key's types.</summary>
    internal bool HasSigned(LedgerCheckpoint checkpoint) =>
        checkpoint.SignatureOf(Classical) is { } classical && Verify(checkpoint.SignedBytes, classical)
        && (PostQuantum is null
            || (checkpoint.SignatureOf(PostQuantum) is { } second && PostQuantumCosignature.Verify(PostQuantum, checkpoint, second)));
}
