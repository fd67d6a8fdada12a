#pragma warning disable RS0030 // Writers on several threads share one heap. A simulated node has its own, on one thread.

namespace Akka.Smr.Runtime.Heaps;

/// <summary>
/// Holds the batches with which the slots' writers repeat lost writes, in a tenth of the heap's room and at most <see cref="MaxBytes"/>.
/// It evicts the oldest batch of all writers, because a standby lacks the newest ones. A quarter is reserved in equal parts, so that a
/// quiet writer survives a failover in which a busy one lacks too much. Thread-safe.
/// </summary>
internal sealed class RetentionBudget(MemoryBudget heap)
{
    public const long MaxBytes = 64 << 20;

    private const int RoomDivisor = 10;
    private const int ReservedDivisor = 4;

    private readonly Lock _gate = new();
    private readonly List<RetentionAccount> _accounts = [];
    private long _limit = MaxBytes;
    private long _lastOrder;

    // The bytes of all accounts, and those that the heap's budget has counted for them.
    private long _bytes;
    private long _counted;

    public RetentionAccount Open()
    {
        var account = new RetentionAccount();
        lock (_gate)
            _accounts.Add(account);
        return account;
    }

    /// <summary>Returns the bytes that an account can count on. That grows as its batches displace those of the others.</summary>
    public long LimitOf(RetentionAccount account)
    {
        lock (_gate)
            return Math.Max(_limit / Math.Max(1, _accounts.Count), _limit - (_bytes - account.Bytes));
    }

    public void Add(RetentionAccount account, object batch, long bytes)
    {
        lock (_gate)
        {
            account.Batches.AddLast((++_lastOrder, bytes, batch));
            Request(account, bytes);
        }
    }

    /// <summary>Charges further bytes to an account, and evicts batches until all accounts fit.</summary>
    public void Request(RetentionAccount account, long bytes)
    {
        lock (_gate)
        {
            Charge(account, bytes);
            if (_bytes <= _counted)
                return;
            _limit = Math.Min(MaxBytes, heap.Room() / RoomDivisor ?? MaxBytes);
            while (_bytes > _limit && NextToEvict() is { Batches.First: { } oldest } evicted)
            {
                evicted.Batches.RemoveFirst();
                Charge(evicted, -oldest.Value.Bytes);
            }

            Count(Math.Min(_limit, _bytes + MemoryBudget.StepBytes));
        }
    }

    /// <summary>Returns an account's batches from the first match on.</summary>
    public List<T> From<T>(RetentionAccount account, Predicate<T> isFirst)
    {
        lock (_gate)
            return [.. account.Batches.Select(static one => (T)one.Batch).SkipWhile(batch => !isFirst(batch))];
    }

    public void Close(RetentionAccount account)
    {
        lock (_gate)
        {
            account.Batches.Clear();
            Charge(account, -account.Bytes);
            _accounts.Remove(account);
            Count(Math.Min(_limit, _bytes));
        }
    }

    private RetentionAccount? NextToEvict()
    {
        var reserved = _limit / ReservedDivisor / _accounts.Count;
        return _accounts.Where(static account => account.Batches.Count > 0)
            .MinBy(account => (account.Bytes <= reserved, account.Batches.First!.Value.Order));
    }

    private void Charge(RetentionAccount account, long bytes)
    {
        account.Bytes += bytes;
        _bytes += bytes;
    }

    private void Count(long bytes)
    {
        if (bytes != _counted)
            heap.TryReserve(bytes - _counted, isOptional: false);
        _counted = bytes;
    }
}

/// <summary>A writer's entry in the <see cref="RetentionBudget"/>. Only the budget uses its properties, under its lock.</summary>
internal sealed class RetentionAccount
{
    /// <summary>The batches, oldest first. Unlike a queue, the list returns its memory when a busy writer becomes idle.</summary>
    public LinkedList<(long Order, long Bytes, object Batch)> Batches { get; } = new();

    public long Bytes { get; set; }
}
