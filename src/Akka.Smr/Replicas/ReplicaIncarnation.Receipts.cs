using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Replicas.Receipts;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replicas;

// Dispatches to the components that record results and act on a contradicted one.
internal sealed partial class ReplicaIncarnation
{
    private ReceiptWriter ReceiptWriter { get; }

    private ReceiptScanner ReceiptScanner { get; }

    private ConfirmationGate Confirmations { get; }

    private DivergenceHandler Divergence { get; }

    private AcceptanceDriver Accepting { get; }

    private FinalSnapshot FinalSnapshot { get; }

    private TransferGate Transfers { get; }

    /// <summary>Handles the results of entries that the core already knows to be applied.</summary>
    private void OnResults(EntriesApplied applied)
    {
        if (applied.IsRestored && (applied.HasStrictEntries || applied.ExpectsReceipts || applied.Decisions.SwitchedAt > LogIndex.Zero))
        {
            // The snapshot stands for the entries that showed what all members can read.
            Host.Replies.OnVettedEntriesCompacted();
            Step(Input.VersionUsed(applied.HasStrictEntries ? EntryCodec.StrictVersion : EntryCodec.DecisionVersion));
        }

        if (applied.HasStrictEntries)
            Host.OnOtherSiteHasRead(EntryCodec.StrictVersion);
        Confirmations.OnApplied(applied);
        Divergence.OnApplied(applied);
        Accepting.OnApplied(applied);
        Transfers.Check();
        if (applied.IsSnapshotOutdated)
            Step(Input.OptionalSnapshotWanted());
        ReceiptWriter.LogWhenDue();
    }

    private bool TryHandleReceiptMessage(object message)
    {
        switch (message)
        {
            case ReceiptDue:
                ReceiptWriter.OnDue();
                return true;
            case TransferDue:
                Transfers.Open();
                return true;
            case CheckDivergence:
                Divergence.Check();
                return true;
            case ReplaceState:
                Divergence.Replace(Host.Sender);
                return true;
            case AcceptResults:
                Accepting.Accept(Host.Sender);
                return true;
            case CheckAcceptance:
                Accepting.Check();
                return true;
            case TakeFinalSnapshot:
                FinalSnapshot.Take(Host.Sender);
                return true;
            case CaughtUpToStop result:
                FinalSnapshot.OnCaughtUp(result);
                return true;
            case CheckFinalSnapshot:
                FinalSnapshot.Check();
                return true;
            default:
                return false;
        }
    }
}
