using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Simulation.Checkers;
using Akka.Smr.Simulation.Clients;

namespace Akka.Smr.Simulation.World;

/// <summary>Runs the node's state machine: one work item at a time, in the order in which the replica requested them.</summary>
internal sealed partial class SimulatedNode
{
    private readonly Queue<Work> _work = new();
    private bool _machineIsBusy;

    private void EnqueueWork(Work work)
    {
        _work.Enqueue(work);
        if (_machineIsBusy)
            return;
        _machineIsBusy = true;
        Schedule(SimulationEventKind.MachineWork, _random.Between(1, _group.Parameters.MaxApply), 0);
    }

    private void OnMachineEvent(in SimulationEvent simulationEvent)
    {
        if (simulationEvent.Kind == SimulationEventKind.SnapshotWritten)
        {
            var (meta, bytes) = ((SnapshotMeta, byte[]))simulationEvent.Body!;
            Disk.Keep(meta.Transfer, bytes);
            Step(Input.SnapshotTaken(meta));
            return;
        }

        var work = _work.Dequeue();
        _machineIsBusy = _work.Count > 0;
        if (_machineIsBusy)
            Schedule(SimulationEventKind.MachineWork, _random.Between(1, _group.Parameters.MaxApply), 0);
        if (work.Snapshot is null)
            ApplyAll(work.Entries.Span);
        else if (work.IsInstallation)
            Install(work.Snapshot);
        else
            TakeSnapshot(work.Snapshot);
    }

    private void ApplyAll(ReadOnlySpan<Entry> entries)
    {
        foreach (var entry in entries)
        {
            var waiter = Waiters.Applied(entry.Id);
            var applied = Machine.Apply(entry);
            Monitor?.Applied(this, entry, applied);
            if (waiter == 0)
                continue;
            if (applied is { Kind: AnswerKind.Done, Ran: false })
                _group.Coverage.Count(CoveragePoint.ReplyFromCache);
            if (applied.Kind == AnswerKind.Forgotten)
                _group.Coverage.Count(CoveragePoint.ReplyForgotten);
            if (applied.Kind == AnswerKind.Stale)
                _group.Coverage.Count(CoveragePoint.StaleSequence);
            if (_requests.TryGetValue(waiter, out var asked) && applied.Operation != 0 && applied.Operation != asked.Request.Operation.Id)
                throw new RuleViolationException(
                    nameof(WaiterBook),
                    $"waiter {waiter} asked for operation {asked.Request.Operation.Id} and gets the reply to {applied.Operation}");
            Reply(waiter, applied.Kind, applied.Value, Identity.None);
        }

        ServeReads();
        Step(Input.Applied(entries[^1].Index));
    }

    private void TakeSnapshot(SnapshotMeta meta)
    {
        if (Machine.Applied != meta.Id.Index.Value)
            throw new RuleViolationException(
                "SnapshotReplay", $"disk {Disk.Number} is to take a snapshot as of {meta.Id} and has applied {Machine.Applied}");
        if (_random.Happens(60))
        {
            _group.Coverage.Count(CoveragePoint.SnapshotFailed);
            Step(Input.SnapshotNotTaken());
            return;
        }

        var bytes = Machine.Save();
        Monitor?.OnSnapshotTaken(this, meta, bytes);
        var taken = meta with { Length = bytes.Length, Digest = SnapshotDigest.Of(bytes) };
        Schedule(SimulationEventKind.SnapshotWritten, _random.Between(1, _group.Parameters.MaxSnapshot), 0, (taken, bytes));
    }

    private void Install(SnapshotMeta meta)
    {
        var bytes = Disk.Find(meta.Transfer)
            ?? throw new RuleViolationException("Compaction", $"disk {Disk.Number} is to install {meta} and does not have it");
        Monitor?.OnInstall(this, meta, bytes);
        Machine.Restore(bytes, meta.Configuration.Sessions);
        _group.Coverage.Count(CoveragePoint.SnapshotInstalled);
        ServeReads();
        Step(Input.Applied(meta.Id.Index));
    }

    private void ServeReads()
    {
        for (var i = _readsToServe.Count - 1; i >= 0; i--)
        {
            var (index, waiter) = _readsToServe[i];
            if (index > Machine.Applied)
                continue;
            _readsToServe.RemoveAt(i);
            ServeRead(waiter);
        }
    }

    private readonly record struct Work(ReadOnlyMemory<Entry> Entries, SnapshotMeta? Snapshot, bool IsInstallation);
}
