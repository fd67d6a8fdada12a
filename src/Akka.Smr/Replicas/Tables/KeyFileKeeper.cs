using Akka.Actor;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Replicas.Durability;
using Akka.Smr.Storage.Tables;

namespace Akka.Smr.Replicas.Tables;

/// <summary>
/// Handles what only a key file needs, which is the table file of a state machine in memory. Unlike tables, it can go out of use, and the
/// other members may have none.
/// </summary>
internal sealed class KeyFileKeeper(IReplicaIncarnation incarnation, ReplicaTables tables, ReplicaSnapshots snapshots, IActorRef machine)
{
    private readonly ReplicaContext _host = incarnation.Host;

    // Null until the storage has been searched for a file of an earlier incarnation.
    private bool? _mayExist;
    private string _defect = "";

    private ReplicaTimer SourceTimer => field ??= new(incarnation, OnNoSource);

    private bool IsUnreferenced => snapshots is { IsTaking: false, Latest: { Length: > 0 } latest } && !TableMarker.Is(latest)
        && latest.Id == incarnation.Core.SnapshotId && !snapshots.Pinned.Exists(TableMarker.Is)
        && incarnation.Core is { IsRepairing: false, IsInstallingSnapshot: false };

    public void OnUsed() => _mayExist = true;

    /// <summary>Deletes the file once no snapshot refers to it. It must be neither in use nor the base of a copy.</summary>
    public void DeleteIfUnreferenced()
    {
        if (_mayExist == false || !IsUnreferenced)
            return;
        if (_mayExist ?? IsStored())
            tables.Actor.Tell(new DeleteTableFile(), machine);
        _mayExist = false;
    }

    /// <summary>Called when the file is found unusable, and after each page that another member has sent.</summary>
    public void AwaitSource(string defect)
    {
        _defect = defect;
        if (_host.Settings.Repair)
            SourceTimer.Start(_host.Settings.Raft.SnapshotTransferTimeout);
    }

    /// <summary>Ends the wait for a source. Indexing the copied keys may take longer than its timeout.</summary>
    public void OnCopied() => SourceTimer.Cancel();

    /// <summary>Starts the repair of a corrupt snapshot, which takes the leader's snapshot of either kind.</summary>
    private void OnNoSource()
    {
        if (!tables.AreUnusable)
            return;
        AwaitSource(_defect);
        if (incarnation.Role == RoleKind.Leader)
        {
            incarnation.Step(Input.TransferRequested(incarnation.NextNumber(), MemberId.None));
        }
        else if (incarnation.Core.Leader != Identity.None || incarnation.CopySource is not null)
        {
            _host.IsRepairable = true;
            incarnation.End(ReplicaFault.StorageDamaged, $"{_defect} No other member has sent its own.");
        }
    }

    private bool IsStored()
    {
        try
        {
            return TableStorages.Find(_host.Context.System, _host.Settings) is { } storage
                && TableFiles.Exist(storage, _host.Settings, incarnation.Self.Storage);
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
