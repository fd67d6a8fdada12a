using System.Security.Cryptography;

namespace Akka.Smr.Ledger.Verification;

/// <summary>The rules for the bytes of an entry.</summary>
public static class LedgerEntry
{
    /// <summary>The maximum size of an entry, which c2sp.org/tlog-tiles sets.</summary>
    public const int MaxBytes = ushort.MaxValue;

    private const int MinSaltBytes = 16;
    private const int MaxSaltBytes = 64;

    /// <summary>Returns true if an entry starts with <c>akka.smr/</c>. Only the ledger itself appends such entries.</summary>
    public static bool IsReserved(ReadOnlySpan<byte> entry) => entry.StartsWith("akka.smr/"u8);

    /// <summary>Returns an entry that commits to data without revealing it: the HMAC-SHA-256 of the data, keyed with the salt.</summary>
    /// <param name="salt">16 to 64 unpredictable bytes. Store them with the data, so that they are erased with it.</param>
    /// <param name="data">The data, of any size.</param>
    public static byte[] SaltedHash(ReadOnlySpan<byte> salt, ReadOnlySpan<byte> data) =>
        salt.Length is >= MinSaltBytes and <= MaxSaltBytes && salt.ContainsAnyExcept((byte)0)
            ? HMACSHA256.HashData(salt, data)
            : throw new ArgumentException(
                $"A salt must have {MinSaltBytes} to {MaxSaltBytes} bytes that are not all zero. This one has {salt.Length} bytes. "
                + "Take it from RandomNumberGenerator.GetBytes.",
                nameof(salt));

    /// <summary>Returns why an application cannot append an entry; null if it can.</summary>
    internal static string? FindProblem(ReadOnlySpan<byte> entry) =>
        entry.Length > MaxBytes ? $"The entry has {entry.Length} bytes, and the limit is {MaxBytes}. Append its hash instead."
        : IsReserved(entry) ? "The entry starts with \"akka.smr/\", which is reserved for the ledger's own entries. Add a prefix."
        : null;
}
