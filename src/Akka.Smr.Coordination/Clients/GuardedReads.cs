using Akka.Smr.Coordination.Model;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Clients;

/// <summary>
/// Runs the queries whose permissions one replica checks by itself. If its permissions may be outdated, the leader must confirm the read.
/// A standby has no leader, so there the query waits for the next cut.
/// </summary>
internal static class GuardedReads
{
    private const int MaxRetries = 50;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Like <see cref="StoreClient.QueryMonotonic{T}"/>.</summary>
    public static Task<T> GuardedMonotonic<T>(this StoreClient store, IMessage query, CancellationToken cancellationToken = default)
        where T : class, IMessage => Read(store, query, () => store.QueryMonotonic<T>(query, cancellationToken), cancellationToken);

    /// <summary>Runs a query at a consistency level.</summary>
    public static Task<T> Guarded<T>(
        this StoreClient store, IMessage query, ReadConsistency consistency, CancellationToken cancellationToken = default)
        where T : class, IMessage => Read(store, query, () => store.Query<T>(query, consistency, cancellationToken), cancellationToken);

    private static async Task<T> Read<T>(StoreClient store, IMessage query, Func<Task<T>> attempt, CancellationToken cancellationToken)
        where T : class, IMessage
    {
        for (var retries = 0; ; retries++)
        {
            try
            {
                return await attempt().ConfigureAwait(false);
            }
            catch (StoreRefusedException refused) when (refused.Code == AccessError.Outdated.Code)
            {
                if (!store.HasOnlyCopy)
                    return await store.Query<T>(query, ReadConsistency.Linearizable, cancellationToken).ConfigureAwait(false);
                if (retries == MaxRetries)
                    throw new SmrRejectedException(SmrRejection.NoLeader, refused.Message);
            }

            await store.Delay(RetryInterval, cancellationToken).ConfigureAwait(false);
        }
    }
}
