using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replicas.Backups;

/// <summary>
/// Completes a restore that a founder with version 1.0.0 has begun. The current leader reads its own copy of the file and appends it to the
/// log part by part, starting at the offset that the group has reached. Later versions use a <see cref="Recovery.SuccessorBuilder"/>.
/// </summary>
internal sealed class RestoreDriver(IReplicaIncarnation incarnation, IActorRef machine) : ReplicaComponent
{
    private const int PartBytes = 256 * 1024;
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly ReplicaContext _host = incarnation.Host;
    private long? _receivedBytes;
    private bool _isCorrupt;
    private string? _lastFault;

    private ReplicaTimer RetryTimer => field ??= new(incarnation, ProposeNextPart);

    public override void Register(ComponentRoutes routes) => routes.From<BackupAwaited>(machine, OnProgress);

    public override void OnLeaderReady() => ProposeNextPart();

    /// <summary>Called when the restore is complete.</summary>
    public void Finish()
    {
        if (_receivedBytes is null)
            return;
        _receivedBytes = null;
        RetryTimer.Cancel();

        // Take a snapshot, because members that join later cannot be given the backup.
        incarnation.Step(Input.SnapshotWanted());
    }

    /// <summary>Handles the state machine's report of how much of the backup it has.</summary>
    private void OnProgress(BackupAwaited awaited)
    {
        _receivedBytes = awaited.ReceivedBytes;
        _isCorrupt = awaited.Fault is not null;
        if (awaited.Fault is { } fault)
            LogFault(fault);
        ProposeNextPart();
    }

    /// <summary>Proposes the next part, if this replica is the leader. A lost proposal is repeated after a delay.</summary>
    private void ProposeNextPart()
    {
        if (incarnation.Role != RoleKind.Leader || _receivedBytes is not { } offset || _isCorrupt)
            return;
        RetryTimer.Start(Interval);
        if (Read(offset) is { } part)
            incarnation.Step(Input.Proposed(new[] { new Proposal(incarnation.NextNumber(), EntryKind.RestorePart, part.Encode()) }));
    }

    private RestorePart? Read(long from)
    {
        var path = _host.Settings.RestoreFrom;
        try
        {
            using var file = File.OpenHandle(path);
            var length = RandomAccess.GetLength(file);
            if (length > _host.Settings.Raft.MaxLogBytes / 2)
            {
                LogFault(
                    $"The file has {length} bytes and must pass through the log. "
                    + $"Set raft.max-log-bytes to at least twice that size on all members.");
                return null;
            }

            var bytes = new byte[Math.Min(
                length - from, Math.Min(PartBytes, _host.Settings.Raft.MaxCommandBytes - RestorePart.HeaderBytes))];
            return RandomAccess.Read(file, bytes, from) == bytes.Length
                ? new RestorePart(from, _host.Settings.RestoreAt, from + bytes.Length == length, bytes)
                : null;
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException or ArgumentException)
        {
            LogFault($"{unreadable.Message} Copy it to every member.");
            return null;
        }
    }

    private void LogFault(string fault)
    {
        if (fault == _lastFault)
            return;
        _lastFault = fault;
        _host.Log.Error("Group {0} can't be restored from \"{1}\": {2}", _host.Settings.Name, _host.Settings.RestoreFrom, fault);
    }
}
