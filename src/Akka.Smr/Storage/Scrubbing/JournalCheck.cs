using System.Runtime.InteropServices;
using Akka.Actor;
using Akka.Persistence;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Storage.Journal;

namespace Akka.Smr.Storage.Scrubbing;

/// <summary>
/// Checks the records that were durable when the check began. A record is deleted only after it has left the <see cref="JournalExtent"/>.
/// So a defect counts only if its record is still in the extent after the read, and a concurrent trim is never reported.
/// </summary>
internal sealed class JournalCheck(GroupSettings settings, Identity self, JournalReads journal, ConfirmedReads reads, IActorRef scrub)
    : PartCheck(StorageParts.Journal)
{
    private JournalExtent? _extent;
    private RecordPosition _next;
    private long _batch = 1;
    private long _bytes;

    public override void ReadNext()
    {
        _bytes = 0;
        if (_extent is null)
            journal.Locate(extent => Continue((_extent = extent).First));
        else
            reads.Run(ReadBatch, OnBatchRead);
    }

    private void ReadBatch(Action<string?> done)
    {
        var last = _extent!.Last;
        var (from, to) = (_next.SequenceNr, Math.Min(_next.SequenceNr + _batch - 1, last.SequenceNr));
        journal.Replay(JournalIds.Records(settings, self.Storage), from, to, Check, defect =>
        {
            if (defect is null && to == last.SequenceNr && _next.Number <= last.Number)
                defect = "It is missing.";
            else if (defect is null && _next.SequenceNr == from)
                _next = _next with { SequenceNr = to + 1 };
            done(defect);
        });
    }

    private void Check(IPersistentRepresentation read)
    {
        var record = StorageEnvelope.Read(read.Payload) as JournalRecord ?? throw new InvalidDataException("It is not a journal record.");
        var stored = record.Read();
        if (stored.Record.Number != _next.Number || stored.Self != self)
            throw new InvalidDataException("It is missing.");
        StoredChecks.CheckEntries(MemoryMarshal.ToEnumerable(stored.Record.Entries));
        _bytes += record.Bytes.Length;
        _next = new RecordPosition(_next.Number + 1, read.SequenceNr + 1);
    }

    private void OnBatchRead(string? defect)
    {
        if (defect is null)
        {
            _batch = Math.Clamp(_batch * ScrubStep.TargetBytes / Math.Max(_bytes, 1), 1, Math.Min(4 * _batch, settings.ReplayRecords));
            Continue(_next);
            return;
        }

        var found = new StorageDefect(Part, $"The journal cannot be read from record {_next.Number} on. {defect}");
        journal.Locate(now =>
        {
            if (now.First.Number > _next.Number)
                Continue(now.First);
            else
                scrub.Tell(new ScrubStep(_bytes) { Defect = found }, scrub);
        });
    }

    private void Continue(RecordPosition next)
    {
        var (first, last) = (_extent!.First.Number, _extent.Last.Number);
        _next = next;
        scrub.Tell(new ScrubStep(_bytes, last == 0 || next.Number > last ? null : (next.Number - first) / (last + 1.0 - first)), scrub);
    }
}
