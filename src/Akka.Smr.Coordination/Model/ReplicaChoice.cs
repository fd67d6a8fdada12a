namespace Akka.Smr.Coordination.Model;

/// <summary>Whether a node keeps a copy of the store.</summary>
internal enum ReplicaChoice
{
    /// <summary>If it is one of the group's members.</summary>
    Auto,

    /// <summary>It does.</summary>
    On,

    /// <summary>It does not.</summary>
    Off,
}
