using Akka.Smr.Raft.Log;

namespace Akka.Smr.Raft.Storage;

/// <summary>
/// What a member must remember of its log if the log itself is lost. Every record has it, so the last record alone is enough for a repair.
/// </summary>
/// <param name="Floor">The member votes only for logs that are at least as up to date as this id. Usually its last entry.</param>
/// <param name="Committed">The last entry that the member knows to be committed. A log without it belongs to another history.</param>
/// <param name="Lease">The time for which the member may have promised to withhold its vote (§6.4.1).</param>
/// <param name="IsRepairing">True if the member has discarded a log, and the stored one does not reach the floor yet.</param>
internal readonly record struct LogPromises(EntryId Floor, EntryFingerprint Committed, TimeSpan Lease, bool IsRepairing);
