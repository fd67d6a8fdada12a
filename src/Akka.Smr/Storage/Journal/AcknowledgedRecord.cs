using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Storage.Journal;

/// <summary>
/// The last journal record that a replica has relied on since its process started. A database that fails over to a lagging standby loses
/// the high-water mark together with the records, so only the process can notice that loss.
/// </summary>
/// <param name="Storage">The storage id.</param>
/// <param name="Number">The number of the record; zero for none.</param>
internal readonly record struct AcknowledgedRecord(StorageId Storage, long Number)
{
    /// <summary>Explains a loss of which the storage itself has no evidence.</summary>
    public const string Explanation =
        "The storage has gone back to an earlier state, as a database does that fails over to a lagging standby. If a majority has lost "
        + "records, bring back the database that has them, and then restart the members. A restart without that database accepts the loss.";

    /// <summary>Returns true if the description of a fault reports such a loss.</summary>
    public static bool IsLossIn(string fault) => fault.Contains(Explanation, StringComparison.Ordinal);

    /// <summary>Returns true if a journal lacks this record.</summary>
    /// <param name="storage">The journal's storage id; null if it has none.</param>
    /// <param name="last">The number of its last record.</param>
    public bool IsMissingFrom(StorageId? storage, long last) => Number > 0 && (storage != Storage || last < Number);
}
