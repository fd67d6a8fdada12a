using Akka.Event;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replicas;

/// <summary>
/// Fills a group that is founded from a backup. Whoever leads reads its own copy of the file and puts it into the log, one part after the other,
/// from where the group has come to.
/// </summary>
internal sealed class RestoreDriver(IReplicaIncarnation life)
{
    private const int PartBytes = 256 * 1024;
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly ReplicaContext _host = life.Host;
    private long? _taken;
    private bool _isDamaged;
    private string? _lastFault;

    /// <summary>The state machine says how much of the backup it has.</summary>
    public void Hear(BackupAwaited awaited)
    {
        _taken = awaited.Taken;
        _isDamaged = awaited.Fault is not null;
        if (awaited.Fault is { } fault)
            Complain(fault);
        Look();
    }

    /// <summary>The group has its state.</summary>
    public void End()
    {
        if (_taken is null)
            return;
        _taken = null;
        _host.Timers.Cancel(ReplicaSignals.GoOnRestoring.Instance);

        // Who joins later can't be given the backup.
        life.Step(Input.SnapshotWanted());
    }

    /// <summary>Puts the next part into the log, if this replica leads. What was lost is said again after a while.</summary>
    public void Look()
    {
        if (life.Role != RoleKind.Leader || _taken is not { } taken || _isDamaged)
            return;
        var again = ReplicaSignals.GoOnRestoring.Instance;
        _host.Timers.StartSingleTimer(again, again, Interval);
        if (Read(taken) is { } part)
            life.Step(Input.Proposed(new[] { new Proposal(life.NextNumber(), EntryKind.RestorePart, part.Encode()) }));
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
                Complain($"It has {length} bytes, and passes through the log: set raft.max-log-bytes to at least twice as many on all members.");
                return null;
            }

            var bytes = new byte[Math.Min(length - from, Math.Min(PartBytes, _host.Settings.Raft.MaxCommandBytes - RestorePart.HeaderBytes))];
            return RandomAccess.Read(file, bytes, from) == bytes.Length
                ? new RestorePart(from, _host.Settings.RestoreAt, from + bytes.Length == length, bytes)
                : null;
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException or ArgumentException)
        {
            Complain($"{unreadable.Message} Copy it to every member.");
            return null;
        }
    }

    private void Complain(string fault)
    {
        if (fault == _lastFault)
            return;
        _lastFault = fault;
        _host.Log.Error("Group {0} can't be restored from \"{1}\": {2}", _host.Settings.Name, _host.Settings.RestoreFrom, fault);
    }
}
