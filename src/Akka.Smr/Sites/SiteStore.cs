using Akka.Actor;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.Scrubbing;
using Akka.Smr.Storage.Snapshots;

namespace Akka.Smr.Sites;

/// <summary>
/// Keeps a node's <see cref="SiteState"/> in the snapshot store. One write is in flight at a time, and it has the latest state. Each write
/// has a higher sequence number, so that an abandoned write that lands late is not mistaken for the current one.
/// </summary>
/// <param name="context">The site actor's context.</param>
/// <param name="settings">The settings that name the store.</param>
/// <param name="node">The node's name.</param>
/// <param name="onStored">Called when a state is durable.</param>
/// <param name="onFailed">Called with the reason if a call has failed. The owner must call <see cref="Retry"/> later.</param>
internal sealed class SiteStore(
    IActorContext context, GroupSettings settings, string node, Action<SiteState> onStored, Action<string> onFailed)
{
    private const int MaxWaiters = 1024;

    private readonly string _id = JournalIds.SiteRole(node);
    private readonly SnapshotStoreClient _store = new(context, settings);
    private List<Action<SiteState>> _waiters = [];
    private SiteState? _stored;
    private SiteState? _wanted;
    private long _number;
    private bool _isWriting;
    private bool _mustRewrite;
    private RoleRepair? _repair;

    /// <summary>True if the last write has failed.</summary>
    public bool HasFailed { get; private set; }

    /// <summary>The last durable state; null if there is none.</summary>
    public SiteState? Stored => _stored;

    public void OnAnswered(SnapshotStoreCall.Answered answer) => _store.OnAnswered(answer);

    /// <summary>Handles a hello that arrives before the state has been read.</summary>
    public void OnEarlyHello(SiteHello hello) => _repair?.OnHello(context.Sender.Path.Address.ToString(), hello);

    /// <summary>Stores the state again, because it is corrupt in the store.</summary>
    public void Rewrite()
    {
        _mustRewrite = true;
        Retry();
    }

    /// <summary>
    /// Reads the state, and calls back with it, or with null if the node has stored none. Fails if the node has stored it elsewhere.
    /// </summary>
    public void Load(Action<SiteState?> loaded) => _store.LoadHighest(_id, long.MaxValue, outcome =>
    {
        if (outcome.IsCorrupt && settings.Repair)
        {
            Repair(outcome.Failure!, loaded);
            return;
        }

        if (outcome.Failure is not null || outcome.Found is not (null or SiteState))
        {
            onFailed($"The stored role of the site can't be read: {outcome.Failure ?? "its format is unknown."}");
            return;
        }

        if (outcome.Found is null && FindAbandonedRole() is { } problem)
        {
            onFailed(problem);
            return;
        }

        // Writes of an earlier process that are still in flight have numbers below the current time.
        _number = Math.Max(outcome.Number, _store.Hundredths);
        if (outcome.Found is not null)
            RegisterForScrubs();
        loaded(_stored = _wanted = (SiteState?)outcome.Found);
    });

    /// <summary>Stores a state unless it is unchanged, and calls back once it or a later one is durable.</summary>
    public void Save(SiteState state, Action<SiteState>? done = null)
    {
        if (state == _stored && state == _wanted && !_isWriting)
        {
            done?.Invoke(state);
            return;
        }

        _wanted = state;
        if (done is not null && _waiters.Count < MaxWaiters)
            _waiters.Add(done);
        Retry();
    }

    public void Retry()
    {
        if (_isWriting || _wanted is not { } state || (state == _stored && _waiters.Count == 0 && !_mustRewrite))
            return;
        if (state == _stored && !_mustRewrite)
        {
            Notify(TakeWaiters(), state);
            return;
        }

        var (number, waiters) = (++_number, TakeWaiters());
        _isWriting = true;
        _store.Save(_id, number, state, outcome =>
        {
            (_isWriting, HasFailed) = (false, outcome.Failure is not null);
            if (outcome.Failure is { } failure)
            {
                // The requests of the waiters are repeated by their senders.
                onFailed($"The role of the site can't be stored: {failure}");
                return;
            }

            _store.DeleteUpTo(_id, number - 1, static _ => { });
            _mustRewrite = false;
            if (_stored is null)
                RegisterForScrubs();
            onStored(_stored = state);
            Notify(waiters, state);
            Retry();
        });
    }

    private void Repair(string cause, Action<SiteState?> loaded)
    {
        var address = ((ExtendedActorSystem)context.System).Provider.DefaultAddress.ToString();
        _repair ??= new RoleRepair(SiteContext.Of(context.System).Settings, address);
        _number = _store.Hundredths;
        if (_repair.State is { } state)
            loaded(state);
        else
            onFailed($"The stored role of the site is corrupt. {_repair.Obstacle} The cause: {cause}");
    }

    private void RegisterForScrubs() =>
        NodeRecords.Of(context.System).Add(new NodeRecord("role of the site", _id, settings.SnapshotPluginId, context.Self));

    private string? FindAbandonedRole()
    {
        try
        {
            return SiteStorage.FindAbandonedRole(context.System.Settings.Config, _id);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return $"A data folder that may have the stored role of the site can't be read: {failure.Message}";
        }
    }

    private List<Action<SiteState>> TakeWaiters()
    {
        var waiters = _waiters;
        _waiters = [];
        return waiters;
    }

    private static void Notify(List<Action<SiteState>> waiters, SiteState state) => waiters.ForEach(waiter => waiter(state));
}
