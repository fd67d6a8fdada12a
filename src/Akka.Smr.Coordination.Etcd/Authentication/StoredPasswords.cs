using System.Security.Cryptography;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Etcd.Authentication;

/// <summary>Hashes the passwords of stored users on the node that receives them, and makes and checks the proofs in their tokens.</summary>
/// <remarks>
/// A proof is built like SCRAM's: the key from PBKDF2, masked with a signature by that key's stored hash. Every node can therefore check a
/// token, but the log or a backup alone is not enough to make one.
/// </remarks>
internal sealed class StoredPasswords : IDisposable
{
    private const int Iterations = 100_000;
    private const int SaltBytes = 16;

    // Logins must leave processors to the replica.
    private readonly SemaphoreSlim _hashing = new(Math.Max(1, Environment.ProcessorCount / 2));

    /// <summary>Creates a password without a hash, which no login matches.</summary>
    public static StoredPassword Salted() =>
        new() { Salt = ByteString.CopyFrom(RandomNumberGenerator.GetBytes(SaltBytes)), Iterations = Iterations };

    public static bool Proves(Token token, StoredPassword stored) => IsKeyOf(stored, Mask(token.Proof, token, stored));

    public async Task<StoredPassword> Hash(string password, CancellationToken cancellationToken)
    {
        var stored = Salted();
        stored.Hash = ByteString.CopyFrom(SHA256.HashData(await KeyOf(password, stored, cancellationToken).ConfigureAwait(false)));
        return stored;
    }

    /// <summary>Adds the proof to a token; null if the password is wrong. That takes equally long if no password is stored.</summary>
    public async Task<Token?> Prove(Token token, string password, StoredPassword? stored, CancellationToken cancellationToken)
    {
        var key = await KeyOf(password, stored ?? Salted(), cancellationToken).ConfigureAwait(false);
        return stored is not null && IsKeyOf(stored, key) ? token with { Proof = Mask(key, token, stored) } : null;
    }

    public void Dispose() => _hashing.Dispose();

    private static bool IsKeyOf(StoredPassword stored, byte[] key) =>
        CryptographicOperations.FixedTimeEquals(SHA256.HashData(key), stored.Hash.Span);

    private static byte[] Mask(byte[] bytes, Token token, StoredPassword stored)
    {
        var masked = token.Signature(stored.Hash.Span);
        for (var i = 0; i < masked.Length; i++)
            masked[i] ^= bytes[i];
        return masked;
    }

    private async Task<byte[]> KeyOf(string password, StoredPassword stored, CancellationToken cancellationToken)
    {
        await _hashing.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        try
        {
            return Rfc2898DeriveBytes.Pbkdf2(
                password, stored.Salt.Span, stored.Iterations, HashAlgorithmName.SHA256, HMACSHA256.HashSizeInBytes);
        }
        finally
        {
            _hashing.Release();
        }
    }
}
