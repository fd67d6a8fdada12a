using Akka.Smr.Raft;
using Akka.Smr.Replicas.Requests;

namespace Akka.Smr.Replicas.Receipts;

/// <summary>
/// Delays a requested leadership transfer until the commands in the log are applied and their receipt is logged. The core accepts no entry
/// during a transfer, so the successor would otherwise record its own results, possibly with changed code, for acknowledged commands.
/// </summary>
internal sealed class TransferGate(IReplicaIncarnation incarnation, ReceiptWriter writer, CommandAdmission admission) : ReplicaComponent
{
    private readonly ReplicaContext _host = incarnation.Host;
    private readonly List<Action> _transfers = [];

    private ReplicaTimer PatienceTimer => field ??= new(incarnation, Open);

    public override void Stop() => Open();

    /// <summary>Holds back new commands, and starts the transfer when the log is applied or after one election timeout.</summary>
    public void WhenRecorded(Action transfer)
    {
        _transfers.Add(transfer);
        admission.IsHeld = true;
        if (_transfers.Count == 1)
            PatienceTimer.Start(_host.Settings.Raft.ElectionTimeoutMin);
        Check();
    }

    /// <summary>Starts the waiting transfers if there is nothing left to wait for.</summary>
    public void Check()
    {
        if (_transfers.Count > 0
            && (incarnation.Role != RoleKind.Leader || !writer.IsRecording
                || incarnation.Core.AppliedIndex == incarnation.Core.LastEntry.Index))
            Open();
    }

    /// <summary>Starts the waiting transfers now. If this replica no longer leads, their requesters get the usual refusal.</summary>
    private void Open()
    {
        if (_transfers.Count == 0)
            return;
        var transfers = _transfers.ToArray();
        _transfers.Clear();
        PatienceTimer.Cancel();
        writer.LogNow();
        foreach (var transfer in transfers)
            transfer();
        admission.IsHeld = false;
        if (!incarnation.HasEnded)
            admission.ProposeAgain();
    }
}
