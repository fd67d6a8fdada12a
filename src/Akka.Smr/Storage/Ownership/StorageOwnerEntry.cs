using System.Text;

namespace Akka.Smr.Storage.Ownership;

/// <summary>
/// One name in the register of a storage: plain bytes with a header of their own, which any serialization system carries unchanged. The
/// header ends in the number of the form; a form that is not known here still says that somebody lives there.
/// </summary>
internal static class StorageOwnerEntry
{
    private static readonly byte[] _header = [.. "smr-name"u8, 1];

    public static byte[] Of(string name) => [.. _header, .. Encoding.UTF8.GetBytes(name)];

    /// <summary>The name, or null if this version can't read it.</summary>
    public static string? Read(object? entry) =>
        entry is byte[] bytes && bytes.AsSpan().StartsWith(_header) ? Encoding.UTF8.GetString(bytes.AsSpan(_header.Length)) : null;
}
