using System.Globalization;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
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

    /// <summary>The start of the persistence ids of all snapshots.</summary>
    public string SnapshotPrefix => _prefix + "-snap-";

    /// <summary>The inverse of <see cref="Of"/>; null for another id with that prefix.</summary>
    public SnapshotName? NameOf(string id) => id[SnapshotPrefix.Length..].Split('-') is [var first, var second]
        && long.TryParse(first, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var creator)
        && long.TryParse(second, CultureInfo.InvariantCulture, out var index)
            ? new SnapshotName(new StorageId(creator), new LogIndex(index))
            : null;

    /// <summary>Returns the persistence id of a snapshot's pieces and manifest.</summary>
    public string Of(SnapshotName name) =>
        string.Create(CultureInfo.InvariantCulture, $"{SnapshotPrefix}{name.Creator.Value:x}-{name.Index.Value}");
}
