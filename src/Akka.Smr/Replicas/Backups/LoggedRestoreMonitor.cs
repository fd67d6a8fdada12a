using Akka.Smr.Raft;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replicas.Backups;

/// <summary>
/// Follows the replay of a backup that version 1.0.0 has passed through the log. If the log ends before the backup's last part, the group
/// has no state and has run no command, so its leader stops with the remedy.
/// </summary>
internal sealed class LoggedRestoreMonitor(IReplicaIncarnation incarnation) : ReplicaComponent
{
    private bool _awaitsBackup;

    public void OnMachineStarted(MachineStarted started)
    {
        var isComplete = _awaitsBackup && !started.AwaitsBackup;
        _awaitsBackup = started.AwaitsBackup;

        // A snapshot spares later starts and new members the replay of the backup.
        if (isComplete)
            incarnation.Step(Input.SnapshotWanted());
    }

    public override void OnLeaderReady()
    {
        if (!_awaitsBackup)
            return;
        incarnation.End(
            ReplicaFault.MachineFailed,
            "An earlier version began to restore this group from a backup, and did not finish. The group has run no command. Stop all "
            + "members, wipe the group's storage, and start them with the same restore-from.",
            isPermanent: true);
    }
}
