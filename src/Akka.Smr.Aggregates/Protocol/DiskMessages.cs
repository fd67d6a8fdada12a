using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Protocol;

/// <summary>Tells a shard to keep its aggregates on disk from now on. It is idempotent and cannot be undone.</summary>
internal sealed record MoveToDisk : IRegionMessage;

/// <summary>Queries a shard for its next sweep. The reply is a <see cref="DiskStatus"/>.</summary>
internal sealed record GetDiskStatus : IRegionMessage;

/// <summary>The reply to <see cref="GetDiskStatus"/>.</summary>
/// <param name="IsOnDisk">True if the shard keeps its aggregates on disk.</param>
/// <param name="Next">The command to send next; null if no work is left, or if it cannot be done.</param>
/// <param name="Obstacle">The reason why the remaining work cannot be done; null for none.</param>
internal sealed record DiskStatus(bool IsOnDisk, SweepRows? Next, string? Obstacle) : IRegionMessage;

/// <summary>Tells a shard to delete or upgrade a bounded number of rows.</summary>
/// <param name="UpgradeStep">
/// The <see cref="UpgradeProgress.Step"/> to run, which is ignored unless it is the next one; null to delete rows of dropped slices.
/// </param>
internal sealed record SweepRows(long? UpgradeStep) : IRegionMessage;
