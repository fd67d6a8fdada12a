using Akka.Smr.Runtime.Heaps;

namespace Akka.Smr.Clients;

/// <summary>All pending requests in arrival order, which is also the order of their deadlines.</summary>
/// <param name="maxCount">The limit on their number.</param>
/// <param name="maxBytes">The limit on their size.</param>
/// <param name="budget">The memory that they share with other groups; null if only the limits apply.</param>
internal sealed class PendingTable(int maxCount, long maxBytes, MemoryBudget? budget)
{
    private readonly LinkedList<PendingRequest> _byDeadline = new();

    private long _bytes;
    private long _bytesInBudget;

    public int Count => _byDeadline.Count;

    public bool IsFull => _byDeadline.Count >= maxCount;

    /// <summary>The earliest deadline.</summary>
    public TimeSpan? NextDeadline => _byDeadline.First?.Value.Deadline;

    /// <summary>The oldest request; null if there is none.</summary>
    public PendingRequest? First => _byDeadline.First?.Value;

    public void Add(PendingRequest request) => request.TableNode = _byDeadline.AddLast(request);

    public bool WouldExceedLimit(int bytes) => _bytes + bytes > maxBytes;

    /// <summary>Reserves bytes for a request. Returns false if that would exceed the limit or the budget.</summary>
    public bool TryReserve(PendingRequest request, int bytes)
    {
        if (WouldExceedLimit(bytes) || !TryUseBudget(_bytes + bytes))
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
        if (_bytesInBudget - _bytes >= Math.Clamp(_bytesInBudget, 1, MemoryBudget.StepBytes))
        {
            budget?.Release(_bytesInBudget - _bytes);
            _bytesInBudget = _bytes;
        }

        return true;
    }

    /// <summary>Returns the oldest request if its deadline has passed; otherwise null.</summary>
    public PendingRequest? Due(TimeSpan now) => _byDeadline.First is { } first && first.Value.Deadline <= now ? first.Value : null;

    /// <summary>The budget never rejects the only request, however large it is.</summary>
    private bool TryUseBudget(long totalBytes)
    {
        if (budget is null || totalBytes - _bytesInBudget < MemoryBudget.StepBytes)
            return true;
        if (!budget.TryReserve(totalBytes - _bytesInBudget, isOptional: _bytes > 0 && totalBytes > MemoryBudget.MinShareBytes))
            return false;
        _bytesInBudget = totalBytes;
        return true;
    }
}
