using System.Text;
using Akka.Event;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Runtime.Platforms;
using Akka.Smr.StateMachines.Pipeline;

namespace Akka.Smr.StateMachines.Hosting;

/// <summary>
/// Applies batches of committed entries. On the leader of a group that replicates decisions, it also runs the
/// <see cref="DecisionPipeline"/>, which follows every applied entry.
/// </summary>
internal sealed class EntryApplier(
    MachineContext context, StateRollback rollback, TableCheckpoints tables, StateSaver saver, EventWindows events,
    ProgressReporter reporter, KeyPlacement keys)
{
    private readonly EntryRunner _entries = context.Entries;
    private readonly GroupSettings _settings = context.Settings;
    private readonly UnmeasuredGrowth _growth = new(context, reporter);
    private DecisionPipeline? _pipeline;

    // The batch that waits for a rollback base to be read, for data to be written, or for a worker.
    private EntryBatch? _interrupted;

    // The failure of that batch's last entry, if the replica must check it before the batch continues.
    private CheckPlatform? _platformCheck;

    public void Apply(ApplyEntries request)
    {
        _entries.Growth.IsMemoryFull = request.IsMemoryFull;

        // A snapshot begins only between batches.
        if (saver.TryPause())
        {
            _interrupted = new EntryBatch(request);
            return;
        }

        var first = request.Entries.Span[0].Index.Value;
        using (_settings.TraceApply ? SmrTracing.StartApply(_settings.Name, first, request.Entries.Length) : null)
            Continue(new EntryBatch(request));
    }

    /// <summary>Continues the interrupted batch, if there is one.</summary>
    public void Resume()
    {
        if (_interrupted is not { } batch)
            return;
        _interrupted = null;
        Continue(batch);
    }

    public void DropInterrupted()
    {
        (_interrupted, _platformCheck) = (null, null);
        context.Speculator?.Clear();
    }

    /// <summary>Reports the applied part of a batch that waits for a worker, because a checkpoint may begin.</summary>
    public void ReportInterrupted()
    {
        if (context.Mode is MachineMode.AwaitingWorker && _interrupted is { HasUnreported: true } batch)
            reporter.Report(batch);
    }

    /// <summary>Handles a message for the speculator. Returns true if the interrupted batch can continue.</summary>
    public bool OnSpeculationMessage(object message)
    {
        if (context.Speculator is not { } speculator || context.Mode is MachineMode.Diverged)
            return false;
        speculator.Receive(message);
        if (context.Mode is MachineMode.Running or MachineMode.AwaitingWorker)
            speculator.Advance(_entries.Position.At.Index);
        if (context.Mode is not MachineMode.AwaitingWorker || speculator.IsWaiting)
            return false;
        context.Mode = new MachineMode.Running();
        return true;
    }

    public void OnPipelineMessage(IPipelineMessage message)
    {
        switch (message)
        {
            case DecideCommands commands:
                _pipeline?.Add(commands);
                break;
            case ContinueDeciding signal:
                _pipeline?.OnContinue(signal);
                break;
            case DecisionsReturned returned:
                _pipeline?.OnReturned(returned);
                break;
            case StartDeciding start:
                StopPipeline();
                _pipeline = new DecisionPipeline(start, context.Versions, _entries, _settings, context.Actor, context.Log);
                break;
            case ClusterTimeSkipped skipped:
                _pipeline?.OnTimeSkipped(skipped.Step);
                break;
            case StopDeciding:
                StopPipeline();
                break;
        }

        _pipeline?.Run();
    }

    /// <summary>Stops deciding, which also cancels asynchronous handlers.</summary>
    public void StopPipeline()
    {
        _pipeline?.Stop();
        _pipeline = null;
    }

    /// <summary>Applies the rest of a batch. A rollback from the store, a write or a worker may interrupt it.</summary>
    private void Continue(EntryBatch batch)
    {
        var entries = batch.Entries.Span;
        _growth.BeforeEntries();
        if (WaitsForPlatformCheck(batch))
            return;
        while (batch.Next < entries.Length)
        {
            var entry = entries[batch.Next];
            if (tables.IsCovered(entry))
            {
                batch.Complete(new Outcome(ReplyKind.Refused, entry.Id, default));
                continue;
            }

            if (WaitsForEvents(batch) || (tables.IsOverlayFull && WaitsForCheckpoint(batch)))
                return;
            object? read = null;
            if (context is { Speculator: { } speculator, Mode: MachineMode.Running }
                && !speculator.TryTake(entries[batch.Next..], out read))
            {
                (context.Mode, _interrupted) = (new MachineMode.AwaitingWorker(), batch);
                return;
            }

            read ??= entry.Kind == EntryKind.Decision ? _pipeline?.StagedFor(batch.Waiter) : batch.DecodedCommand;
            var compared = _entries.Results.ComparedCount;
            var outcome = _entries.Run(entry, read);

            // A result that has matched a receipt is already decided.
            _platformCheck = _entries.Results.ComparedCount == compared ? PlatformCheckOf(entry) : null;
            _pipeline?.OnApplied(entry, batch.Waiter, outcome);
            var isOwnTimer = batch.Waiter < 0;
            batch.Complete(outcome);
            if (outcome.Kind == ReplyKind.Failed && (entry.Kind.Unchecked == EntryKind.TimeDue || isOwnTimer))
                context.Log.Warning(
                    "The state machine of group {0} failed to run a timer's command at {1}. Its state is unchanged: {2}",
                    _settings.Name,
                    entry.Id,
                    Identifiers.OnOneLine(Encoding.UTF8.GetString(outcome.Payload.Span)));
            if (_settings.DigestIntervalEntries > 0 && entry.Index.Value % _settings.DigestIntervalEntries == 0
                && (!_entries.Results.ExpectsReceipts || _entries.ReplicatesDecisions) && _entries.Results.PendingAcceptance is null)
                context.Report(new DigestReached(entry.Index, _entries.Chain.Digest()));
            if (entry.Kind == EntryKind.MachineVersion)
                OnVersionChanged();
            if (!rollback.TrySettle(entry))
            {
                _interrupted = batch;
                return;
            }

            if (WaitsForPlatformCheck(batch))
                return;
        }

        _growth.AfterEntries();
        keys.Check();
        reporter.Report(batch);
        tables.TakeShare();
        if (!tables.IsWriting && tables.IsOverlayFull)
            tables.BeginCheckpoint();
        _pipeline?.Run();
    }

    private CheckPlatform? PlatformCheckOf(Entry entry) =>
        context.Versions.CurrentOrNull?.Commands.Thrown is { } thrown
        && context.Platform?.NeededToAvoid(thrown) is { } needed and not PlatformData.None
            ? new CheckPlatform(entry.Index, needed, CommandRunner.MessageOf(thrown))
            : null;

    /// <summary>Called between two entries. Returns true if the last outcome must not be reported before the replica has agreed.</summary>
    private bool WaitsForPlatformCheck(EntryBatch batch)
    {
        if (_platformCheck is not { } check)
            return false;
        (context.Mode, _interrupted, _platformCheck) = (new MachineMode.AwaitingPlatformCheck([]), batch, null);
        context.Report(check);
        return true;
    }

    /// <summary>Called between two entries. Returns true if the batch must wait until earlier events are stored.</summary>
    private bool WaitsForEvents(EntryBatch batch)
    {
        if (batch.HasUnreported && (events.IsFull || events.MustPause))
            reporter.Report(batch);
        if (!events.MustPause)
            return false;
        _interrupted = batch;
        events.Pause();
        return true;
    }

    /// <summary>
    /// Called between two entries while the overlay is full. Returns true if the batch must wait for the previous checkpoint. If that
    /// needs a receipt, the replica looks for it among the later entries.
    /// </summary>
    private bool WaitsForCheckpoint(EntryBatch batch)
    {
        if (tables.AwaitsReceipt && tables.TryMakeRoom())
            return false;
        if (batch.HasUnreported)
            reporter.Report(batch);
        if (!tables.IsWriting)
        {
            tables.BeginCheckpoint();
            return false;
        }

        (context.Mode, _interrupted) = (new MachineMode.AwaitingCheckpoint(), batch);
        if (tables.MayPauseForReceipt)
            tables.ReportPause();
        return true;
    }

    /// <summary>
    /// Starts a new rollback base after a version change, so that new code never replays commands from before the change.
    /// </summary>
    private void OnVersionChanged()
    {
        var at = _entries.Position.At;
        context.Speculator?.Clear();
        rollback.Begin(rollback.TakeBase(at.Index));
        context.Log.Write(
            _settings.IsCoordinator ? LogLevel.DebugLevel : LogLevel.InfoLevel,
            "Group {0} runs version {1} of its state machine since entry {2}.", _settings.Name, context.Versions.ActiveVersion, at);
        reporter.ReportVersion();
    }
}
