using Akka.Smr.Coordination.Clients;
using Akka.Smr.Coordination.Etcd.Members;
using Akka.Smr.Coordination.Protos;

namespace Akka.Smr.Coordination.Etcd.Authentication;

/// <summary>Queries the store's users, roles and permissions. A refusal is a <see cref="StoreRefusedException"/>.</summary>
internal sealed class AccessStore(Coordination coordination, GroupMembers members) : IDisposable
{
    // One change makes every watch of the node ask again, which must not overload the group.
    private readonly SemaphoreSlim _rechecks = new(32);

    /// <inheritdoc cref="AccessChanges.Next" />
    public Task NextChange => coordination.Store.AccessChanges.Next;

    /// <summary>Reads the current state, or at a standby site its copy.</summary>
    public Task<AccessStatus> Read(Principal? principal, AccessQuery query, CancellationToken cancellationToken) =>
        Query(principal, query, coordination.Store.WatchConsistency, cancellationToken);

    /// <summary>
    /// Reads the local state while there is no leader, so that an operator can still log in and inspect the node. That state does not count
    /// if its permissions may be outdated; see <see cref="GuardedReads"/>.
    /// </summary>
    public async Task<AccessStatus> ReadAvailable(Principal? principal, AccessQuery query, CancellationToken cancellationToken) =>
        await (await members.HasLeader(cancellationToken).ConfigureAwait(false)
            ? Read(principal, query, cancellationToken)
            : Query(principal, query, ReadConsistency.Local, cancellationToken)).ConfigureAwait(false);

    /// <summary>Like <see cref="Read"/>, but outlasts failures of the group, as the watch or lock that asks does.</summary>
    public async Task Recheck(Principal principal, AccessQuery query, CancellationToken cancellationToken)
    {
        await _rechecks.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await coordination.Changes.Retry(() => Read(principal, query, cancellationToken), cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            _rechecks.Release();
        }
    }

    public void Dispose() => _rechecks.Dispose();

    private async Task<AccessStatus> Query(
        Principal? principal, AccessQuery query, ReadConsistency consistency, CancellationToken cancellationToken)
    {
        var request = new GetStoreStatus { Principal = principal, Access = query };
        var status = await coordination.Store.Guarded<StoreStatus>(request, consistency, cancellationToken).ConfigureAwait(false);
        return status.Access ?? new AccessStatus();
    }
}
