using System.Collections.Immutable;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Store;

/// <summary>A session in the replicated state, with the keys that it owns. Times are ticks of the group's clock.</summary>
/// <param name="Id">The session id.</param>
/// <param name="TimeToLiveMs">The time that the session survives without a keep-alive.</param>
/// <param name="LockDelayMs">The time for which its keys remain after it expires.</param>
/// <param name="ExpiresAt">The time at which the session expires.</param>
/// <param name="EndsAt">The time at which its keys are deleted.</param>
/// <param name="Keys">The keys that it owns, in order.</param>
internal sealed record StoreSession(
    long Id, long TimeToLiveMs, long LockDelayMs, long ExpiresAt, long EndsAt, ImmutableSortedSet<ByteString> Keys)
{
    /// <summary>No keys.</summary>
    public static ImmutableSortedSet<ByteString> NoKeys { get; } = ImmutableSortedSet.Create<ByteString>(
        Comparer<ByteString>.Create(KeyBounds.Compare));

    /// <summary>The end of its <see cref="LeaseGrace"/>; zero for none.</summary>
    public long GraceEndsAt { get; init; }

    /// <summary>Returns true if the session has not expired at the given time.</summary>
    public bool IsAliveAt(long ticks) => ticks < ExpiresAt;

    /// <summary>Returns the session as renewed by a keep-alive at the given time.</summary>
    public StoreSession RenewedAt(long ticks)
    {
        var expiresAt = ticks + (TimeToLiveMs * TimeSpan.TicksPerMillisecond);
        return this with { ExpiresAt = expiresAt, EndsAt = expiresAt + (LockDelayMs * TimeSpan.TicksPerMillisecond) };
    }
}
