namespace Akka.Smr.Protocol.Compressing;

/// <summary>The kinds of messages that can be compressed. Each has its own backoff and metrics.</summary>
internal enum Traffic
{
    /// <summary>Appends, and the message batches of a node. They are compressed only for distant nodes.</summary>
    Entries,

    /// <summary>Event pages for readers. They are compressed only for distant nodes.</summary>
    Events,

    /// <summary>Snapshot chunks.</summary>
    Snapshot,

    /// <summary>Parts of table pages.</summary>
    Tables,

    /// <summary>Event pages for a replica that is missing a chunk.</summary>
    Feed,

    /// <summary>Messages for a standby, which needs no negotiation.</summary>
    Standby,
}
