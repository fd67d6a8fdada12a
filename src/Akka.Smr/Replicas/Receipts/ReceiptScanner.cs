using Akka.Actor;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replicas.Receipts;

/// <summary>
/// Gives the state machine the receipts in the log before the entries that they cover. An uncommitted receipt counts too: it covers only
/// committed entries, whose results its author may have acknowledged.
/// </summary>
internal sealed class ReceiptScanner(IReplicaIncarnation incarnation, IActorRef machine)
{
    private EntryId _scanned;

    /// <summary>Scans the entries appended since the last call, before those from this index on are applied.</summary>
    public void ScanFrom(LogIndex first)
    {
        var core = incarnation.Core;

        // If the last scanned entry was replaced, any uncommitted entry before it may have been replaced too.
        var isIntact = _scanned.Index >= first && core.Read(_scanned.Index, _scanned.Index, 1).Span is [var last] && last.Id == _scanned;
        var entries = core.Read(isIntact ? _scanned.Index.Next : first, core.LastEntry.Index, int.MaxValue).Span;
        _scanned = core.LastEntry;
        foreach (var entry in entries)
        {
            if (entry.Kind != EntryKind.Receipt)
                continue;
            if (Receipt.AllIn(entries) is [.., var newest] receipts && newest.Last >= first.Value)
                machine.Tell(new ExpectResults(receipts), incarnation.Host.Me);
            return;
        }
    }
}
