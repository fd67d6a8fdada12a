namespace Akka.Smr.Coordination.Model;

/// <summary>Specifies whether a node hosts a replica of the store.</summary>
internal enum ReplicaChoice
{
    /// <summary>Hosts a replica if the node is a member of the group.</summary>
    Auto,

    /// <summary>Always hosts a replica.</summary>
    On,

    /// <summary>Never hosts a replica.</summary>
    Off,
}
