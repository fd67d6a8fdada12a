namespace Akka.Smr.Raft.Log;

/// <summary>
/// Identifies an entry and the log before it, even if members have forgotten their terms and votes. An <see cref="EntryId"/> alone does not
/// then, because a term can be used twice.
/// </summary>
/// <param name="Id">The entry's index and term.</param>
/// <param name="TermHash">The hash of the first entry of that term, which includes the time of the election; zero if unknown.</param>
internal readonly record struct EntryFingerprint(EntryId Id, ulong TermHash);
