namespace Akka.Smr.Runtime;

/// <summary>
/// The FNV-1a hash. Results are stored, so they must never change. A text is hashed by its UTF-16 units, not by its bytes. The low bits are
/// weak, so most callers mix the result.
/// </summary>
[ExtensionApi]
internal static class Fnv
{
    private const uint Basis32 = 2166136261;
    private const uint Prime32 = 16777619;
    private const ulong Basis64 = 14695981039346656037;
    private const ulong Prime64 = 1099511628211;

    /// <summary>Returns the hash of a text. Pass the hash of a preceding text to continue it.</summary>
    public static uint Hash32(ReadOnlySpan<char> text, uint hash = Basis32)
    {
        foreach (var unit in text)
            hash = (hash ^ unit) * Prime32;
        return hash;
    }

    public static ulong Hash64(ReadOnlySpan<char> text)
    {
        var hash = Basis64;
        foreach (var unit in text)
            hash = Add(hash, unit);
        return hash;
    }

    public static ulong Hash64(ReadOnlySpan<byte> bytes)
    {
        var hash = Basis64;
        foreach (var one in bytes)
            hash = Add(hash, one);
        return hash;
    }

    /// <summary>Adds one byte or UTF-16 unit to a 64-bit hash.</summary>
    public static ulong Add(ulong hash, uint unit) => (hash ^ unit) * Prime64;
}
