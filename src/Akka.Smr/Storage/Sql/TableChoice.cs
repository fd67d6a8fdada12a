using System.Collections.Concurrent;

namespace Akka.Smr.Storage.Sql;

/// <summary>A table of events, as a <see cref="TableChoice{T}"/> examines it. A missing table has no ids.</summary>
internal interface IEventTable
{
    /// <summary>Returns true if the table has a row of this persistence id, even a deleted one.</summary>
    Task<bool> HasId(string id);

    /// <summary>Returns true if a persistence id starts with one of two prefixes, which start with that of all groups.</summary>
    Task<bool> HasIdWith(string prefix, string other);

    /// <summary>Creates the table if it is missing. Returns false if the settings or the role's rights do not permit that.</summary>
    ValueTask<bool> TryEnsure();
}

/// <summary>Chooses between the configured table and that of <see cref="OwnTableRules"/>, for each persistence id. Thread-safe.</summary>
/// <remarks>
/// An id stays in the table that has its rows, of which a deletion always leaves one. So nodes need not agree on anything: those that place
/// new ids differently, because of their settings or rights, still find each other's.
/// </remarks>
/// <param name="configured">The table of the plugin's settings, which the application may use too.</param>
/// <param name="own">The table of the groups.</param>
internal sealed class TableChoice<T>(T configured, T own)
    where T : class, IEventTable
{
    private const int MaxRemembered = 100_000;

    private readonly ConcurrentDictionary<string, T> _tableOfId = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, bool> _isOwnerInConfigured = new(StringComparer.Ordinal);

    /// <summary>Returns the table in which rows of an id have been found; null if none have yet.</summary>
    public T? Known(string id) => _tableOfId.GetValueOrDefault(id);

    /// <summary>Returns the table that has the rows of an id, or else the table for its first row.</summary>
    public async ValueTask<T> TableOf(string id)
    {
        if (Known(id) is { } known)
            return known;

        // The groups' table comes first, so that a restarted group does not wait for a lock on the application's.
        if (await own.HasId(id).ConfigureAwait(false))
            return Remember(id, own);
        if (await configured.HasId(id).ConfigureAwait(false))
            return Remember(id, configured);

        // This is not remembered: another node may write the first row, and choose otherwise.
        var mayUseOwn = !await IsOwnerInConfigured(id).ConfigureAwait(false);
        return mayUseOwn && await own.TryEnsure().ConfigureAwait(false) ? own : configured;
    }

    private T Remember(string id, T table)
    {
        if (_tableOfId.Count >= MaxRemembered)
            _tableOfId.Clear();
        return _tableOfId[id] = table;
    }

    /// <summary>The new storage ids and shards of a group stay in the table that has its other records.</summary>
    private async ValueTask<bool> IsOwnerInConfigured(string id)
    {
        var owner = OwnTableRules.OwnerOf(id);
        if (!_isOwnerInConfigured.TryGetValue(owner, out var isThere))
            _isOwnerInConfigured[owner] = isThere = await configured.HasIdWith($"{owner}:", $"{owner}.").ConfigureAwait(false);
        return isThere;
    }
}
