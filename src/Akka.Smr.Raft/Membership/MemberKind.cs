namespace Akka.Smr.Raft.Membership;

/// <summary>Specifies what a member stores. The kind belongs to the identity and never changes in place.</summary>
internal enum MemberKind : byte
{
    /// <summary>Stores the log and the state machine.</summary>
    Full = 0,

    /// <summary>
    /// Stores only the index, term, kind and hash of each entry, plus complete configurations. A witness votes and counts towards quorums,
    /// but has no data, never campaigns and is never the target of a leadership transfer.
    /// </summary>
    Witness = 1,
}
