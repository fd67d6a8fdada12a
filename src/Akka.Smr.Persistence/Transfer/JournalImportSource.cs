using Akka.Persistence;
using Akka.Persistence.Query;

namespace Akka.Smr.Persistence;

/// <summary>
/// The plugins from which <see cref="JournalImport.FromPlugin"/> copies. Two required members state what no plugin reports, and what the
/// import would therefore lose without noticing.
/// </summary>
/// <param name="JournalPluginId">The journal's configuration path, such as <c>akka.persistence.journal.mongodb</c>.</param>
/// <param name="SnapshotPluginId">The snapshot store's configuration path; null if the actors have no snapshots.</param>
/// <param name="ReadJournal">The read journal, which only lists the persistence ids; null if the plugin cannot list them.</param>
public sealed record JournalImportSource(string JournalPluginId, string? SnapshotPluginId, ICurrentPersistenceIdsQuery? ReadJournal)
{
    /// <summary>
    /// The ids that the read journal omits. Many omit an actor that has only snapshots, or has deleted all its events. The list may include
    /// other ids, and is enumerated several times.
    /// </summary>
    public required IEnumerable<string> UnlistedIds { get; init; }

    /// <summary>
    /// Returns the tags with which an actor itself has persisted a stored event. The tags of event adapters are added to them. It is called
    /// concurrently, and must always give the same result.
    /// </summary>
    public required Func<IPersistentRepresentation, IEnumerable<string>> TagsOf { get; init; }

    /// <summary>
    /// Returns true for an id that is to be imported although no snapshot covers its deleted events, or although its journal ends before
    /// its latest snapshot. By default none is.
    /// </summary>
    public Func<string, bool> MayLackEvents { get; init; } = static _ => false;
}
