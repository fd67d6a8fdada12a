using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Plans;

/// <summary>The backup that a node's <c>restore-from</c> names.</summary>
/// <param name="Id">The backup's id; empty if the node cannot read the file.</param>
/// <param name="Plan">The packed plan at the backup's cut, without nodes and members.</param>
internal sealed record BackupSeed(string Id, byte[] Plan)
{
    /// <summary>True if the node has records of purged aggregates, which the region must erase again.</summary>
    [OmittedWhileEmpty]
    public bool HasErasures { get; init; }
}

/// <summary>Reports that all shards of a restored region have resumed their timers and effects. The reply is true.</summary>
internal sealed record ShardsResumed : IRegionMessage;
