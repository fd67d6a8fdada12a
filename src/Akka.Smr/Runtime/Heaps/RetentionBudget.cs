#pragma warning disable RS0030 // Writers on several threads share one heap. A simulated node has its own, on one thread.

namespace Akka.Smr.Runtime.Heaps;

/// <summary>
/// Divides the memory for repeating lost writes among the slots' writers: a tenth of the heap's room, and at most
/// <see cref="MaxBytes"/>. A writer may use what the others leave, except for a reserve in which they can grow. Thread-safe.
/// </summary>
internal sealed class RetentionBudget(MemoryBudget heap)
{
    public const long MaxBytes = 64 << 20;

    private const int RoomDivisor = 10;
    private const int ReservedDivisor = 4;

    private readonly Lock _gate = new();
    private readonly List<RetentionAccount> _accounts = [];

    public RetentionAccount Open()
    {
        var account = new RetentionAccount();
        lock (_gate)
            _accounts.Add(account);
        return account;
    }

    /// <summary>Sets the account's grant to a little more than it wants, or to what it may have. That may be less than before.</summary>
    public void Request(RetentionAccount account, long bytes)
    {
        lock (_gate)
        {
            var limit = Math.Min(MaxBytes, heap.Room() / RoomDivisor ?? MaxBytes);
            var reserved = limit / ReservedDivisor / _accounts.Count;
            var equal = limit / _accounts.Count;
            var free = limit;
            var unreserved = limit;
            foreach (var other in _accounts.Where(other => other != account))
            {
                free -= other.Granted;

                // The reserve moves with the other writer, until that has an equal share.
                unreserved -= Math.Max(other.Granted, Math.Min(equal, other.Wanted + reserved));
            }

            account.Wanted = bytes;
            account.Allowed = Math.Max(0, Math.Min(free, Math.Max(equal, unreserved)));
            Grant(account, Math.Min(account.Allowed, bytes + MemoryBudget.StepBytes));
        }
    }

    public void Close(RetentionAccount account)
    {
        lock (_gate)
        {
            Grant(account, 0);
            _accounts.Remove(account);
        }
    }

    private void Grant(RetentionAccount account, long bytes)
    {
        if (bytes != account.Granted)
            heap.TryReserve(bytes - account.Granted, isOptional: false);
        account.Granted = bytes;
    }
}

/// <summary>A writer's entry in the <see cref="RetentionBudget"/>. Only that writer's requests change it.</summary>
internal sealed class RetentionAccount
{
    public long Granted { get; set; }

    public long Allowed { get; set; }

    public long Wanted { get; set; }
}
