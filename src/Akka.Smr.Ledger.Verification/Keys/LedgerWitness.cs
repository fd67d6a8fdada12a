using System.Buffers.Binary;
using Akka.Smr.Ledger.Verification.Formats;
using Akka.Smr.Ledger.Verification.Keys;

namespace Akka.Smr.Ledger.Verification;

/// <summary>
/// An outside service that cosigns a checkpoint only if it extends the last one that the service has seen under that origin. See
/// c2sp.org/tlog-witness and c2sp.org/tlog-cosignature.
/// </summary>
public sealed class LedgerWitness
{
    private const int Ed25519KeyBytes = 32;

    private readonly VerifyingKey? _classical;
    private readonly string? _url;

    private LedgerWitness(NoteKey key, string? url)
    {
        (Key, _url) = (key, url);
        _classical = key.Type == NoteKey.Ed25519Cosignature ? VerifyingKey.FromBytes(key.Name, key.Material) : null;
    }

    /// <summary>The name that appears in cosignatures.</summary>
    public string Name => Key.Name;

    /// <summary>The URL to which members append <c>/add-checkpoint</c>. A verifier's policy may omit it.</summary>
    public Uri? Url => _url is null ? null : new Uri(_url);

    internal NoteKey Key { get; }

    /// <summary>Returns the verifier key and the URL, as in a policy.</summary>
    public override string ToString() => _url is null ? $"{Key}" : $"{Key} {_url}";

    internal static LedgerWitness Parse(string text)
    {
        var (format, parts) = (PolicyParser.Format, text.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries));
        if (parts.Length > 2 || parts[0].Split('+', 3) is not [var name, _, var encoded])
            throw format.Error("a witness line must have a key of the form name+id+base64, and then the witness's URL");
        if (format.Base64(encoded, "the last part of a witness's key") is not [var type, .. var material] || (type, material.Length) is not
            ((NoteKey.Ed25519 or NoteKey.Ed25519Cosignature, Ed25519KeyBytes) or (NoteKey.MLDsa44, PostQuantumCosignature.PublicKeyBytes)))
            throw format.Error("a witness's key must be of type 1 or 4 (Ed25519), or 6 (ML-DSA-44). Ask its operator for that");
        if (parts is [_, var url] && !IsPlainUrl(url))
            throw format.Error("a witness's URL must be an http or https URL in ASCII, without a user, a query or a fragment");
        if ($"{NoteKey.OfPublic(name, type, material)}" != parts[0])
            throw NoteKey.WrongId();

        // Some operators publish the key as a plain Ed25519 key. Its cosignatures still have the id of type 4.
        var key = NoteKey.OfPublic(name, type == NoteKey.Ed25519 ? NoteKey.Ed25519Cosignature : type, material);
        return new LedgerWitness(key, parts.ElementAtOrDefault(1));
    }

    /// <summary>Returns this witness's signature line in a checkpoint; null unless it is valid.</summary>
    internal string? CosignatureIn(LedgerCheckpoint checkpoint)
    {
        if (checkpoint.SignatureOf(Key) is not { } signature
            || !BinaryPrimitives.TryReadInt64BigEndian(signature, out var time) || time < 0)
            return null;
        byte[] message = [.. TextFormat.Utf8.GetBytes($"cosignature/v1\ntime {time}\n"), .. checkpoint.SignedBytes];
        var isValid = _classical?.Verify(message, signature.AsSpan(sizeof(long)))
            ?? PostQuantumCosignature.Verify(Key, checkpoint, signature);
        return isValid ? Key.SignatureLine(signature) : null;
    }

    // The policy is public, so its URLs must have no credentials.
    private static bool IsPlainUrl(string text) => text.All(static one => one is > ' ' and <= '~')
        && Uri.TryCreate(text, UriKind.Absolute, out var url)
        && url is { Scheme: "http" or "https", UserInfo: "", Query: "", Fragment: "" };
}
