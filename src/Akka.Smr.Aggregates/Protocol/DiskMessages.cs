using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Protocol;

/// <summary>Tells a shard to keep its aggregates on disk from now on. It is idempotent and cannot be undone.</summary>
internal sealed record MoveToDisk : IRegionMessage;

/// <summary>Queries a shard for the command that it needs next. The reply is a <see cref="DiskStatus"/>.</summary>
internal sealed record GetDiskStatus : IRegionMessage;

/// <summary>The reply to <see cref="GetDiskStatus"/>.</summary>
/// <param name="IsOnDisk">True if the shard keeps its aggregates on disk.</param>
/// <param name="Next">The next step of an upgrade; null if none is left, or if it cannot be done.</param>
/// <param name="Obstacle">The reason why the move to disk or the upgrade cannot proceed; null for none.</param>
internal sealed record DiskStatus(bool IsOnDisk, UpgradeRows? Next, string? Obstacle) : IRegionMessage;

/// <summary>Tells a shard to rewrite a bounded number of rows in the current version.</summary>
/// <param name="Step">The <see cref="UpgradeProgress.Step"/> to run. It is ignored unless it is the next one.</param>
internal sealed record UpgradeRows(long Step) : IRegionMessage;
