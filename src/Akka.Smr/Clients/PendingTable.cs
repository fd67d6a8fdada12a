namespace Akka.Smr.Clients;

/// <summary>All pending requests in arrival order, which is also the order of their deadlines.</summary>
internal sealed class PendingTable(int maxCount, long maxBytes)
{
    private readonly LinkedList<PendingRequest> _byDeadline = new();

    private long _bytes;

    public int Count => _byDeadline.Count;

    public bool IsFull => _byDeadline.Count >= maxCount;

    /// <summary>The earliest deadline.</summary>
    public TimeSpan? NextDeadline => _byDeadline.First?.Value.Deadline;

    /// <summary>The oldest request; null if there is none.</summary>
    public PendingRequest? First => _byDeadline.First?.Value;

    public void Add(PendingRequest request) => request.TableNode = _byDeadline.AddLast(request);

    /// <summary>Reserves bytes for a request. Returns false if that would exceed the limit.</summary>
    public bool TryReserve(PendingRequest request, int bytes)
    {
        if (_bytes + bytes > maxBytes)
            return false;
        request.ReservedBytes = bytes;
        _bytes += bytes;
        return true;
    }

    /// <summary>Removes a request. Returns false if it was already removed.</summary>
    public bool Remove(PendingRequest request)
    {
        if (request.TableNode is not { } node)
            return false;
        _byDeadline.Remove(node);
        _bytes -= request.ReservedBytes;
        request.TableNode = null;
        return true;
    }

    /// <summary>Returns the oldest request if its deadline has passed; otherwise null.</summary>
    public PendingRequest? Due(TimeSpan now) => _byDeadline.First is { } first && first.Value.Deadline <= now ? first.Value : null;
}
