namespace Akka.Smr;

/// <summary>Selects the messages that a node compresses. A node reads compressed messages in every mode.</summary>
public enum CompressionPolicy
{
    /// <summary>Compresses snapshots, table pages and event chunks for other replicas, and everything for a standby.</summary>
    Auto,

    /// <summary>Also compresses log entries, message batches and events for readers. For nodes that share a slow or metered link.</summary>
    On,

    /// <summary>Compresses nothing.</summary>
    Off,
}
