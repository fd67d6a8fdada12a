using System.Collections.Immutable;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replicas.Requests;

/// <summary>
/// Selects the commands that a leader rejects while it, or a member that it needs, lacks memory. Keys, aggregates and a package's state
/// are stopped at once. The user's states, timers and effects are stopped only once they have grown further, because a large state that
/// is updated in place does no harm.
/// </summary>
/// <param name="Cause">That member's warning.</param>
internal sealed record MemoryShortage(string Cause)
{
    // Less growth is noise, as when a number gains a digit.
    private const long MinAllowanceBytes = 4 << 10;
    private const int AllowanceDivisor = 100;
    private const int HeapAllowanceDivisor = 5000;

    // Rejecting what takes less than this part of the group's memory would not help.
    private const int MinShareDivisor = 10;

    /// <summary>True if an actor rejects commands with a new idempotency key.</summary>
    public bool IsOfKeys { get; init; }

    /// <summary>True if a shard rejects new aggregates and keys.</summary>
    public bool IsOfNewEntities { get; init; }

    /// <summary>
    /// True if the state must not grow. A shard rejects the decisions that enlarge it. Any other group cannot know a command's result
    /// before it is in the log, and rejects all but deletions.
    /// </summary>
    public bool IsOfState { get; init; }

    /// <summary>True if a shard must publish no more events; see <see cref="MemoryHealth.HasLongChunkList"/>.</summary>
    public bool IsOfEvents { get; init; }

    /// <summary>The types of an actor's commands that are rejected because they add timers or effects.</summary>
    public ImmutableHashSet<Type> AddingWork { get; init; } = [];

    /// <summary>Returns the shortage of a heap.</summary>
    /// <param name="cause">The warning of the full member.</param>
    /// <param name="now">The group's memory.</param>
    /// <param name="before">The same when there last was room.</param>
    /// <param name="isShard">True for a shard.</param>
    /// <param name="heapLimit">The limit of the leader's heap.</param>
    /// <param name="clusterTimeTicks">The cluster time.</param>
    public static MemoryShortage OfHeap(
        string cause, RetainedMemory now, RetainedMemory before, bool isShard, long heapLimit, long clusterTimeTicks)
    {
        if (isShard)
        {
            return new MemoryShortage(cause)
            {
                IsOfNewEntities = MinShareDivisor * (now.Bytes + now.Work.Bytes) >= now.Objects.Bytes,
                IsOfState = HasGrown(static memory => memory.Bytes + memory.Objects.SerializedBytes + memory.Work.PendingBytes),
            };
        }

        return new MemoryShortage(cause)
        {
            IsOfKeys = MinShareDivisor * now.KeyBytes > now.Objects.Bytes + now.Work.PendingBytes && KeysGrow(now, clusterTimeTicks),
            IsOfState = now.State is not null || HasGrown(static memory => memory.Objects.SerializedBytes),
            AddingWork = HasGrown(static memory => memory.Work.PendingBytes) ? now.AddingWork : [],
        };

        bool HasGrown(Func<RetainedMemory, long> size) => size(now) - size(before)
            > Math.Max(size(before) / AllowanceDivisor, Math.Max(MinAllowanceBytes, heapLimit / HeapAllowanceDivisor));
    }

    /// <summary>Returns the shortage of a group that has reached a fixed limit, whatever its heap; otherwise null.</summary>
    public static MemoryShortage? OfLimits(RetainedMemory now, bool isShard, long clusterTimeTicks)
    {
        if ((now.ExcessOfWork ?? now.ExcessOfKeys) is not { } cause)
            return null;
        var isOfWork = now.ExcessOfWork is not null;
        return new MemoryShortage(cause)
        {
            IsOfKeys = now.ExcessOfKeys is not null && KeysGrow(now, clusterTimeTicks),
            IsOfState = isOfWork && isShard,
            AddingWork = isOfWork ? now.AddingWork : [],
        };
    }

    /// <summary>Adds the rejections of another shortage.</summary>
    public MemoryShortage And(MemoryShortage? other) => other is null ? this : this with
    {
        Cause = $"{Cause} {other.Cause}",
        IsOfKeys = IsOfKeys || other.IsOfKeys,
        IsOfState = IsOfState || other.IsOfState,
        AddingWork = AddingWork.Union(other.AddingWork),
    };

    /// <summary>Only entries remove expired keys. So new keys are admitted while enough old ones are waiting for that.</summary>
    private static bool KeysGrow(RetainedMemory now, long clusterTimeTicks) => clusterTimeTicks < now.KeysShrinkAt;
}
