using System.Net.Http.Headers;

namespace Akka.Smr.Protocol.Backups.Stores;

/// <summary>The length and the entity tag of an object.</summary>
internal sealed record ObjectVersion(long Length, string ETag)
{
    /// <summary>Reads the headers of a response. One with the whole object may have no range.</summary>
    public static ObjectVersion Of(string? contentRange, long contentLength, string eTag) =>
        new(ContentRangeHeaderValue.TryParse(contentRange, out var range) && range.Length is { } length ? length : contentLength, eTag);

    /// <summary>Returns the part of a buffer that a read at an offset must fill.</summary>
    public Memory<byte> Limit(Memory<byte> buffer, long offset) => buffer[..(int)Math.Min(buffer.Length, Length - offset)];
}
