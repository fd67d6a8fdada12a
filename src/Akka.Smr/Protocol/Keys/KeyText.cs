using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Akka.Smr.Protocol.Keys;

/// <summary>Validates and hashes idempotency keys. Only the hash is sent and stored, so a key may have any length and content.</summary>
internal static class KeyText
{
    /// <summary>The size of a key's hash.</summary>
    public const int HashBytes = 16;

    private const int MaxStackCharacters = 256;

    /// <summary>Returns the reason why a string cannot be a key, or null. An empty key is usually a missing header.</summary>
    public static string? Problem(string? key) => string.IsNullOrEmpty(key)
        ? "The idempotency key is null or empty. Use a string that identifies the request, or send the request without a key."
        : null;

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
