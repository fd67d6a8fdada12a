using System.Net;

namespace Akka.Smr.Protocol.Backups.Stores;

/// <summary>One version of an object, with what has been downloaded of it. A small one takes a single request. Immutable.</summary>
internal sealed class StoredObject
{
    public const int MinRangeBytes = 64 << 10;
    public const int MaxRangeBytes = 4 << 20;

    private const int Attempts = 3;

    private readonly ObjectRequests _requests;
    private readonly ObjectVersion _version;
    private readonly (LocalCopies File, long Offset)? _copy;

    /// <summary>Downloads the start of an object, or all of it into the copies.</summary>
    public StoredObject(ObjectRequests requests, LocalCopies? copies)
    {
        _requests = requests;
        var buffer = new byte[MinRangeBytes];
        _version = Download(eTag: null, offset: 0, buffer);
        var start = buffer.AsMemory(0, (int)Math.Min(Length, buffer.Length));
        if (copies is null)
            Start = start;
        else if (copies.Reserve(Length) is { } offset && copies.TryWrite(offset, start) && TryCopyRest(copies, offset, start.Length))
            _copy = (copies, offset);
    }

    public long Length => _version.Length;

    /// <summary>The first bytes, as far as they are in memory.</summary>
    public ReadOnlyMemory<byte> Start { get; }

    /// <summary>Fills a buffer, which must not reach beyond the end.</summary>
    public void Read(long offset, Memory<byte> buffer)
    {
        if (_copy is not { } copy || !copy.File.TryRead(copy.Offset + offset, buffer))
            Download(_version.ETag, offset, buffer);
    }

    private bool TryCopyRest(LocalCopies copies, long offset, long done)
    {
        for (var buffer = new byte[Math.Min(Length - done, MaxRangeBytes)]; done < Length; done += buffer.Length)
        {
            var range = buffer.AsMemory(0, (int)Math.Min(Length - done, buffer.Length));
            Download(_version.ETag, done, range);
            if (!copies.TryWrite(offset + done, range))
                return false;
        }

        return true;
    }

    private ObjectVersion Download(string? eTag, long offset, Memory<byte> buffer)
    {
        return _requests.Wait(Request, buffer.Length);

        async Task<ObjectVersion> Request(IObjectClient client, CancellationToken cancellationToken)
        {
            for (var attempt = 1; ; attempt++)
            {
                try
                {
                    return await client.Read(_requests.Key, eTag, offset, buffer, cancellationToken).ConfigureAwait(false);
                }
                catch (IOException) when (attempt < Attempts)
                {
                    // Not every SDK retries a response that ends in its body, and a failure would restart a whole restore.
                }
                catch (Exception empty)
                    when (eTag is null && client.ResponseIn(empty)?.Status == HttpStatusCode.RequestedRangeNotSatisfiable)
                {
                    return new ObjectVersion(0, "");
                }
            }
        }
    }
}
