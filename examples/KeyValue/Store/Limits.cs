using System.Text;

namespace KeyValue.Store;

/// <summary>The size limits of the store. They must be the same on all replicas, because they affect the results of commands.</summary>
internal static class Limits
{
    /// <summary>The maximum key length, in UTF-8 bytes.</summary>
    public const int KeyBytes = 1024;

    /// <summary>The maximum value length, in UTF-8 bytes.</summary>
    public const int ValueBytes = 1 << 20;

    /// <summary>Returns true if the UTF-8 encoding of a string is at most the given number of bytes long.</summary>
    public static bool Fits(string text, int bytes) =>
        text.Length <= bytes && (text.Length <= bytes / 3 || Encoding.UTF8.GetByteCount(text) <= bytes);
}
