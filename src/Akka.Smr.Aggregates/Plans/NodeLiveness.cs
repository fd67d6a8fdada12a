namespace Akka.Smr.Aggregates.Plans;

/// <summary>The availability of a node for placement.</summary>
internal enum NodeLiveness : byte
{
    /// <summary>The node has sent a heartbeat recently.</summary>
    Available = 0,

    /// <summary>The node has missed heartbeats but may return.</summary>
    Away = 1,

    /// <summary>The node is live but was dismissed. Its replicas must move to other nodes.</summary>
    Leaving = 2,

    /// <summary>The node is not live, and was dismissed or has been silent for too long. Its replicas must move to other nodes.</summary>
    Gone = 3,
}
