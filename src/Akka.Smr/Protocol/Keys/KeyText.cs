using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Akka.Smr.Raft.Sessions;

namespace Akka.Smr.Protocol.Keys;

/// <summary>Validates and hashes idempotency keys. Only the hash is sent and stored, so a key may have any length and content.</summary>
internal static class KeyText
{
    /// <summary>The size of a key's hash.</summary>
    public const int HashBytes = 16;

    /// <summary>The reason to refuse a key that may be the retry of a request in a session.</summary>
    public const string WasSession = "The idempotency key was first used as the name of a session, whose request may have been done. This "
        + "request was not applied. Send it in that session to get its outcome, or use another key if it is a new request.";

    /// <summary>The reason to refuse a session's command that may be the retry of a request with a key.</summary>
    public const string WasKey = "The session's name was first used as an idempotency key, whose request may have been done. This request "
        + "was not applied. Look up that key to get its outcome, or use another name if it is a new request.";

    private const int MaxStackCharacters = 256;

    /// <summary>Returns the reason why a string cannot be a key, or null. An empty key is usually a missing header.</summary>
    public static string? Problem(string? key) => string.IsNullOrEmpty(key)
        ? "The idempotency key is null or empty. Use a string that identifies the request, or send the request without a key."
        : null;

    /// <summary>Returns the hash by which a session table knows a name.</summary>
    public static UInt128 HashAsSession(string name) => SessionTable.HashOf(Encoding.UTF8.GetBytes(name));

    /// <summary>Returns the first 128 bits of the SHA-256 of the key's UTF-16 units. Unpaired surrogates therefore stay distinct.</summary>
    public static UInt128 Hash(string key)
    {
        var units = key.Length <= MaxStackCharacters ? stackalloc byte[sizeof(char) * key.Length] : new byte[sizeof(char) * key.Length];
        for (var i = 0; i < key.Length; i++)
            BinaryPrimitives.WriteUInt16LittleEndian(units[(sizeof(char) * i)..], key[i]);
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(units, hash);
        return BinaryPrimitives.ReadUInt128LittleEndian(hash);
    }
}
