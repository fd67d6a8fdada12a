using System.Buffers.Binary;
using Akka.Smr.Ledger.Verification.Formats;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Crypto.Signers;

namespace Akka.Smr.Ledger.Verification.Keys;

/// <summary>The ML-DSA-44 signature of a checkpoint, as c2sp.org/tlog-cosignature defines it.</summary>
internal static class PostQuantumCosignature
{
    public const int PublicKeyBytes = 1312;

    private const int SignatureBytes = 2420;
    private const int TimestampBytes = sizeof(long);

    /// <summary>Signs with a timestamp of zero, which makes no claim that the tree is the latest.</summary>
    public static byte[] Sign(MLDsaPrivateKeyParameters key, string name, LedgerCheckpoint checkpoint)
    {
        var timestamp = new byte[TimestampBytes];
        return [.. timestamp, .. Start(key, name, timestamp, checkpoint).GenerateSignature()];
    }

    public static bool Verify(NoteKey key, LedgerCheckpoint checkpoint, byte[] signature) =>
        signature.Length == TimestampBytes + SignatureBytes
        && Start(
            MLDsaPublicKeyParameters.FromEncoding(MLDsaParameters.ml_dsa_44, key.Material), key.Name, signature[..TimestampBytes],
            checkpoint).VerifySignature(signature[TimestampBytes..]);

    private static MLDsaSigner Start(MLDsaKeyParameters key, string name, byte[] timestamp, LedgerCheckpoint checkpoint)
    {
        var startAndEnd = new byte[2 * sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(startAndEnd.AsSpan(sizeof(long)), checkpoint.Size);
        var signer = new MLDsaSigner(MLDsaParameters.ml_dsa_44, deterministic: true);
        signer.Init(key.IsPrivate, key);
        signer.BlockUpdate([.. "subtree/v1\n\0"u8, .. WithLength(name), .. timestamp, .. WithLength(checkpoint.Origin), .. startAndEnd]);
        signer.BlockUpdate(checkpoint.Root.Span);
        return signer;
    }

    private static byte[] WithLength(string text) => [checked((byte)TextFormat.Utf8.GetByteCount(text)), .. TextFormat.Utf8.GetBytes(text)];
}
