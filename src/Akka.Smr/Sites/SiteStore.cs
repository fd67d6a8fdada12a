using Akka.Actor;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Sites.Core;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.Scrubbing;
using Akka.Smr.Storage.Snapshots;

namespace Akka.Smr.Sites;

/// <summary>
/// Keeps a node's <see cref="SiteState"/> in the snapshot store. Each write has a higher sequence number, so that an abandoned write that
/// lands late is not mistaken for the current one.
/// </summary>
/// <param name="context">The site actor's context.</param>
/// <param name="settings">The settings that name the store.</param>
/// <param name="node">The node's name.</param>
/// <param name="onResult">Receives the result of each read and write.</param>
internal sealed class SiteStore(IActorContext context, GroupSettings settings, string node, Action<SiteInput> onResult)
{
    private readonly string _id = JournalIds.SiteRole(node);
    private readonly SnapshotStoreClient _store = new(context, settings);
    private long _number;
    private bool _exists;

    public void OnAnswered(SnapshotStoreCall.Answered answer) => _store.OnAnswered(answer);

    /// <summary>Reads the state. Fails if the node has stored it elsewhere.</summary>
    public void Load() => _store.LoadHighest(_id, long.MaxValue, outcome =>
    {
        if (outcome.IsCorrupt && settings.Repair)
        {
            _number = _store.Hundredths;
            onResult(new SiteInput.LoadedCorrupt(outcome.Failure!));
            return;
        }

        var fault = outcome.Failure is not null || outcome.Found is not (null or SiteState)
            ? $"The stored role of the site can't be read: {outcome.Failure ?? "its format is unknown."}"
            : outcome.Found is null ? FindAbandonedRole() : null;
        if (fault is not null)
        {
            onResult(new SiteInput.StoreFailed(fault));
            return;
        }

        // Writes of an earlier process that are still in flight have numbers below the current time.
        _number = Math.Max(outcome.Number, _store.Hundredths);
        if (outcome.Found is not null)
            RegisterForScrubs();
        onResult(new SiteInput.Loaded((SiteState?)outcome.Found));
    });

    public void Save(SiteState state)
    {
        var number = ++_number;
        _store.Save(_id, number, state, outcome =>
        {
            if (outcome.Failure is { } failure)
            {
                onResult(new SiteInput.StoreFailed($"The role of the site can't be stored: {failure}"));
                return;
            }

            _store.DeleteUpTo(_id, number - 1, static _ => { });
            RegisterForScrubs();
            onResult(new SiteInput.Stored());
        });
    }

    private void RegisterForScrubs()
    {
        if (!_exists)
            NodeRecords.Of(context.System).Add(new NodeRecord("role of the site", _id, settings.SnapshotPluginId, context.Self));
        _exists = true;
    }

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
}
