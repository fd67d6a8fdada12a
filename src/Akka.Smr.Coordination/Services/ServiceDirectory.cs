using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Smr.Coordination.Keys;

namespace Akka.Smr.Coordination.Services;

/// <summary>Which services there are, where, and how they are.</summary>
public sealed class ServiceDirectory
{
    private readonly Coordination _coordination;
    private readonly string _node;
    private readonly string _zone;
    private readonly LocalityOrder _nearness;
    private readonly ConcurrentDictionary<ServiceRegistration, bool> _registered = [];

    internal ServiceDirectory(Coordination coordination)
    {
        (_coordination, _node, _zone) = (coordination, coordination.Host.Provider.DefaultAddress.ToString(), coordination.Settings.Zone);
        _nearness = new LocalityOrder(_node, _zone);

        // Callers must hear that a node leaves before it takes no requests any more.
        CoordinatedShutdown.Get(coordination.Host).AddTask(CoordinatedShutdown.PhaseServiceUnbind, "smr-coordination-services", async () =>
        {
            await Task.WhenAll(_registered.Keys.Select(registration => registration.DisposeAsync().AsTask())).ConfigureAwait(false);
            return Done.Instance;
        });
    }

    /// <summary>
    /// Registers an instance. It is there until the registration is disposed of, or this node leaves or dies. If the group has not heard of this node for too long, the
    /// instance is gone, and comes back by itself once the group is reached.
    /// </summary>
    /// <param name="instance">The instance.</param>
    /// <param name="options">How it is kept; null for as it is configured.</param>
    /// <param name="cancellationToken">Ends the waiting by an <see cref="OperationCanceledException"/>: it is not registered then.</param>
    /// <exception cref="SmrRejectedException">The group can't be reached, and nothing is registered.</exception>
    public async Task<ServiceRegistration> Register(ServiceInstance instance, ServiceOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(instance);
        var placed = instance with { Node = _node, Zone = instance.Zone.Length > 0 ? instance.Zone : _zone };
        var registration = await ServiceRegistration.Start(_coordination, placed, options ?? new ServiceOptions(), cancellationToken).ConfigureAwait(false);
        _registered.TryAdd(registration, true);
        _ = registration.Ended.ContinueWith(
            _ => _registered.TryRemove(registration, out var _), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        return registration;
    }

    /// <summary>The instances of a service, the nearest first.</summary>
    /// <param name="service">The service's name.</param>
    /// <param name="query">Which of them; null for all.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public async Task<ServiceList> Find(string service, ServiceQuery? query = null, CancellationToken cancellationToken = default) =>
        Select(service, query, await List(service, cancellationToken).ConfigureAwait(false));

    /// <summary>
    /// The instances of a service as soon as they differ from what they were at a revision, or when the time is over. It goes on over any failure.
    /// </summary>
    /// <param name="service">The service's name.</param>
    /// <param name="revision">That of the list which the caller has.</param>
    /// <param name="patience">How long it waits for a difference.</param>
    /// <param name="query">Which instances; null for all. What changes with others is no difference.</param>
    /// <param name="cancellationToken">Ends the waiting by an <see cref="OperationCanceledException"/>.</param>
    /// <returns>The present list. If the revision is so old that it is not kept any more, this is at once.</returns>
    public async Task<ServiceList> FindNext(
        string service, long revision, TimeSpan patience, ServiceQuery? query = null, CancellationToken cancellationToken = default)
    {
        var range = KeyRange.Prefix(ServiceRecord.PrefixOf(service));
        var known = await ListAt(range, revision, cancellationToken).ConfigureAwait(false);
        var old = known is null ? null : Select(service, query, known);
        using var enough = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var timeIsOver = _coordination.Time.Delay(patience, enough.Token);
        for (; ; )
        {
            var now = Select(service, query, await _coordination.PatientKeys.Insist(() => List(service, cancellationToken), cancellationToken).ConfigureAwait(false));
            if (old is null || timeIsOver.IsCompleted || !now.Changes.SequenceEqual(old.Changes))
            {
                enough.Cancel();
                return now;
            }

            await Task.WhenAny(timeIsOver, _coordination.PatientKeys.NextChange(range, now.Revision, null, enough.Token)).ConfigureAwait(false);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>The instances of a service as they are, and again whenever they differ, over any failure. Whoever reads slowly is not told every state.</summary>
    /// <param name="service">The service's name.</param>
    /// <param name="query">Which of them; null for all.</param>
    /// <param name="cancellationToken">Ends it by an <see cref="OperationCanceledException"/>.</param>
    public async IAsyncEnumerable<ServiceList> Follow(
        string service, ServiceQuery? query = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        ServiceList? last = null;
        var range = KeyRange.Prefix(ServiceRecord.PrefixOf(service));
        await foreach (var list in _coordination.PatientKeys.Follow(range, token => List(service, token), cancellationToken).ConfigureAwait(false))
        {
            var now = Select(service, query, list);
            if (last is not null && now.Changes.SequenceEqual(last.Changes))
                continue;
            last = now;
            yield return now;
        }
    }

    /// <summary>The names of all services that have an instance, in order.</summary>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public async Task<IReadOnlyList<string>> Names(CancellationToken cancellationToken = default)
    {
        var all = await _coordination.Keys.List(ServiceRecord.All, new ReadOptions { KeysOnly = true }, cancellationToken).ConfigureAwait(false);
        return [.. all.Entries.Select(entry => ServiceRecord.ServiceIn(entry.Key)).Distinct()];
    }

    private Task<KeyList> List(string service, CancellationToken cancellationToken) =>
        _coordination.Keys.List(KeyRange.Prefix(ServiceRecord.PrefixOf(service)), cancellationToken: cancellationToken);

    private async Task<KeyList?> ListAt(KeyRange range, long revision, CancellationToken cancellationToken)
    {
        try
        {
            return await _coordination.PatientKeys.List(range, new ReadOptions { Revision = revision }, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception gone) when (gone is RevisionCompactedException or StoreRefusedException)
        {
            // Compacted, or of a store that was restored from an older backup since.
            return null;
        }
    }

    private ServiceList Select(string service, ServiceQuery? query, KeyList list)
    {
        var found = list.Entries
            .Select(entry => (Instance: ServiceRecord.Read(service, entry)!, Revision: entry.ModRevision))
            .Where(one => one.Instance is { } instance && (query is null || (instance.Health <= query.Worst && (query.Tag is null || instance.Tags.Contains(query.Tag)))));
        var ordered = _nearness.Order(found, one => one.Instance).ToList();
        return new ServiceList([.. ordered.Select(one => one.Instance)], list.Revision) { Changes = [.. ordered.Select(one => one.Revision)] };
    }
}
