using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Smr.Coordination.Keys;

namespace Akka.Smr.Coordination.Services;

/// <summary>The service registry: service instances, their addresses and their health.</summary>
public sealed class ServiceDirectory
{
    private readonly Coordination _coordination;
    private readonly string _node;
    private readonly string _zone;
    private readonly LocalityOrder _localityOrder;
    private readonly ConcurrentDictionary<ServiceRegistration, bool> _registered = [];

    internal ServiceDirectory(Coordination coordination)
    {
        (_coordination, _node, _zone) = (coordination, coordination.Host.Provider.DefaultAddress.ToString(), coordination.Settings.Zone);
        _localityOrder = new LocalityOrder(_node, _zone);

        // Deregister first, so that clients learn that the node is leaving before it stops accepting requests.
        CoordinatedShutdown.Get(coordination.Host).AddTask(CoordinatedShutdown.PhaseServiceUnbind, "smr-coordination-services", async () =>
        {
            await Task.WhenAll(_registered.Keys.Select(registration => registration.DisposeAsync().AsTask())).ConfigureAwait(false);
            return Done.Instance;
        });
    }

    /// <summary>
    /// Registers an instance. It stays registered until the registration is disposed, or this node leaves or crashes. If this node's
    /// session expires, the instance is removed, and is registered again automatically once the group is reachable.
    /// </summary>
    /// <param name="instance">The instance.</param>
    /// <param name="options">The registration options; null for the configured defaults.</param>
    /// <param name="cancellationToken">
    /// Cancels the wait with an <see cref="OperationCanceledException"/>. The instance is then not registered.
    /// </param>
    /// <exception cref="SmrRejectedException">The group is unreachable. Nothing was registered.</exception>
    public async Task<ServiceRegistration> Register(
        ServiceInstance instance, ServiceOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(instance);
        var placed = instance with { Node = _node, Zone = instance.Zone.Length > 0 ? instance.Zone : _zone };
        var registration = await ServiceRegistration.Start(_coordination, placed, options ?? new ServiceOptions(), cancellationToken)
            .ConfigureAwait(false);
        _registered.TryAdd(registration, true);
        _ = registration.Ended.ContinueWith(
            _ => _registered.TryRemove(registration, out var _), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default);
        return registration;
    }

    /// <summary>Returns the instances of a service, nearest first.</summary>
    /// <param name="service">The service's name.</param>
    /// <param name="query">A filter; null for all instances.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task<ServiceList> Find(string service, ServiceQuery? query = null, CancellationToken cancellationToken = default) =>
        Select(service, query, await List(service, cancellationToken).ConfigureAwait(false));

    /// <summary>
    /// Long-polls for the instances of a service: returns as soon as they differ from those at a revision, or when the timeout expires. The
    /// wait survives node and network failures.
    /// </summary>
    /// <param name="service">The service's name.</param>
    /// <param name="revision">The revision of the list that the caller has.</param>
    /// <param name="patience">The maximum time to wait for a change.</param>
    /// <param name="query">A filter; null for all instances. Changes to other instances are ignored.</param>
    /// <param name="cancellationToken">Cancels the wait with an <see cref="OperationCanceledException"/>.</param>
    /// <returns>The current list. It is returned immediately if the revision is no longer retained.</returns>
    public async Task<ServiceList> FindNext(
        string service, long revision, TimeSpan patience, ServiceQuery? query = null, CancellationToken cancellationToken = default)
    {
        var range = KeyRange.Prefix(ServiceRecord.PrefixOf(service));
        var known = await ListAt(range, revision, cancellationToken).ConfigureAwait(false);
        var old = known is null ? null : Select(service, query, known);
        using var stopWaiting = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var timeout = _coordination.Time.Delay(patience, stopWaiting.Token);
        for (; ; )
        {
            var now = Select(
                service,
                query,
                await _coordination.RetryingKeys.Retry(() => List(service, cancellationToken), cancellationToken).ConfigureAwait(false));
            if (old is null || timeout.IsCompleted || !now.ModRevisions.SequenceEqual(old.ModRevisions))
            {
                stopWaiting.Cancel();
                return now;
            }

            await Task.WhenAny(timeout, _coordination.RetryingKeys.WaitForChange(range, now.Revision, null, stopWaiting.Token))
                .ConfigureAwait(false);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>
    /// Yields the current instances of a service, and again whenever they change. The stream survives node and network failures. A slow
    /// reader skips intermediate states.
    /// </summary>
    /// <param name="service">The service's name.</param>
    /// <param name="query">A filter; null for all instances.</param>
    /// <param name="cancellationToken">Ends the stream with an <see cref="OperationCanceledException"/>.</param>
    public async IAsyncEnumerable<ServiceList> Follow(
        string service, ServiceQuery? query = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        ServiceList? last = null;
        var range = KeyRange.Prefix(ServiceRecord.PrefixOf(service));
        await foreach (var list in _coordination.RetryingKeys.Follow(range, token => List(service, token), cancellationToken)
            .ConfigureAwait(false))
        {
            var now = Select(service, query, list);
            if (last is not null && now.ModRevisions.SequenceEqual(last.ModRevisions))
                continue;
            last = now;
            yield return now;
        }
    }

    /// <summary>Returns the sorted names of all services that have an instance.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task<IReadOnlyList<string>> Names(CancellationToken cancellationToken = default)
    {
        var all = await _coordination.Keys.List(ServiceRecord.All, new ReadOptions { KeysOnly = true }, cancellationToken)
            .ConfigureAwait(false);
        return [.. all.Entries.Select(entry => ServiceRecord.ServiceIn(entry.Key)).Distinct()];
    }

    private Task<KeyList> List(string service, CancellationToken cancellationToken) =>
        _coordination.Keys.List(KeyRange.Prefix(ServiceRecord.PrefixOf(service)), cancellationToken: cancellationToken);

    private async Task<KeyList?> ListAt(KeyRange range, long revision, CancellationToken cancellationToken)
    {
        try
        {
            return await _coordination.RetryingKeys.List(range, new ReadOptions { Revision = revision }, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (Exception gone) when (gone is RevisionCompactedException or StoreRefusedException)
        {
            // The revision is compacted, or the store has since been restored from an older backup.
            return null;
        }
    }

    private ServiceList Select(string service, ServiceQuery? query, KeyList list)
    {
        var found = list.Entries
            .Select(entry => (Instance: ServiceRecord.Read(service, entry)!, Revision: entry.ModRevision))
            .Where(one => one.Instance is { } instance
                && (query is null || (instance.Health <= query.Worst && (query.Tag is null || instance.Tags.Contains(query.Tag)))));
        var ordered = _localityOrder.Order(found, one => one.Instance).ToList();
        return new ServiceList(
            [.. ordered.Select(one => one.Instance)], list.Revision)
        { ModRevisions = [.. ordered.Select(one => one.Revision)] };
    }
}
