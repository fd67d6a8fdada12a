using Akka.Smr.Coordination.Protos;

namespace Akka.Smr.Coordination.Etcd.Authentication;

/// <summary>
/// Checks a demand at the start of a call or watch, and again whenever users or roles change. Its methods throw
/// <see cref="StoreRefusedException"/> if the demand is not met.
/// </summary>
internal sealed class AccessCheck(AccessStore store, Principal? principal, AccessDemand demand)
{
    private readonly AccessQuery _query = new() { Demand = demand };

    // Always taken before the query, so that a change during the query causes another one.
    private volatile Task _outdated = store.NextChange;

    /// <summary>Makes the first check. Access to keys is never granted on a stale state.</summary>
    public Task Start(CancellationToken cancellationToken) =>
        principal is null ? Task.CompletedTask
        : demand.Keys is null ? store.ReadAvailable(principal, _query, cancellationToken)
        : store.Read(principal, _query, cancellationToken);

    /// <summary>Checks again.</summary>
    public async Task Repeat(CancellationToken cancellationToken)
    {
        var next = store.NextChange;
        if (principal is not null)
            await store.Recheck(principal, _query, cancellationToken).ConfigureAwait(false);
        _outdated = next;
    }

    /// <summary>Checks again if a watch of this node has seen a change. Enough before sending what a watch has delivered.</summary>
    public Task RepeatIfChanged(CancellationToken cancellationToken) =>
        _outdated.IsCompleted ? Repeat(cancellationToken) : Task.CompletedTask;

    /// <summary>Runs work that waits on a watch, and cancels it when the demand is no longer met.</summary>
    public async Task While(Func<CancellationToken, Task> work, CancellationToken cancellationToken)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var running = work(ended.Token);
        try
        {
            while (await Task.WhenAny(running, _outdated).ConfigureAwait(false) != running)
                await RepeatIfChanged(cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            await ended.CancelAsync().ConfigureAwait(false);
            await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        await running.ConfigureAwait(false);
        await RepeatIfChanged(cancellationToken).ConfigureAwait(false);
    }
}
