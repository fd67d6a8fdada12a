using System.Globalization;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Storage.Snapshots;

/// <summary>The persistence ids of one replica's data in the snapshot store.</summary>
internal sealed class SnapshotIds(GroupSettings settings, StorageId storage)
{
    private readonly string _prefix = string.Create(
        CultureInfo.InvariantCulture, $"smr-{settings.Name}-{settings.NodeName}-{storage.Value:x}");

    /// <summary>The persistence id of the <see cref="SnapshotList"/>.</summary>
    public string List => _prefix + "-snaps";

    /// <summary>The persistence id of the feed's full chunks.</summary>
    public string Events => _prefix + "-events";

    /// <summary>Returns the persistence id of a snapshot's pieces and manifest.</summary>
    public string Of(SnapshotName name) =>
        string.Create(CultureInfo.InvariantCulture, $"{_prefix}-snap-{name.Creator.Value:x}-{name.Index.Value}");
}
