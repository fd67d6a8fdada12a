namespace Akka.Smr.Ledger.Clients;

/// <summary>How a node's copy of a ledger relates to the group's state.</summary>
internal enum Recency
{
    /// <summary>The node cannot reach the group, or is a standby, so its copy may lack anything.</summary>
    Unknown,

    /// <summary>The node is in contact with a quorum, and lags by a moment at most.</summary>
    Following,

    /// <summary>The copy has everything that was committed before the call.</summary>
    Current,
}

/// <summary>A transport whose node serves public reads from its own copy.</summary>
internal interface ILocalCopy
{
    /// <summary>
    /// Finds out how recent the copy is, without adding to the log. A read at the returned index is no older than any that the node has
    /// served, also before a restart. Throws <see cref="SmrRejectedException"/> if the node cannot serve such a read now.
    /// </summary>
    Task<(long Index, Recency Recency)> CatchUp();
}
