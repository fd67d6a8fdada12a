using System.Text;

namespace Akka.Smr.Storage.Ownership;

/// <summary>
/// One member name in the storage owner registry, as plain bytes with a header, which any serialization setup stores unchanged. The header
/// ends with the format version. An entry in an unknown format still shows that some member has data in the storage.
/// </summary>
internal static class StorageOwnerEntry
{
    private static readonly byte[] _header = [.. "smr-name"u8, 1];

    public static byte[] Of(string name) => [.. _header, .. Encoding.UTF8.GetBytes(name)];

    /// <summary>Returns the name; null if this version cannot read it.</summary>
    public static string? Read(object? entry) =>
        entry is byte[] bytes && bytes.AsSpan().StartsWith(_header) ? Encoding.UTF8.GetString(bytes.AsSpan(_header.Length)) : null;
}
