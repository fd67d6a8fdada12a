using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Storage;
using Akka.Smr.Simulation.Checkers;
using Akka.Smr.Simulation.Clients;

namespace Akka.Smr.Simulation.World;

/// <summary>Executes the replica's effects. An unknown effect throws.</summary>
internal sealed partial class SimulatedNode
{
    private const long Watchdog = 150 * SimulationParameters.Ms;
    private const long DownAfterFailure = 300 * SimulationParameters.Ms;

    // A leader is not bound to another leader.
    private void OnElected()
    {
        (_leaderHeardAt, _withholdsUntil) = (null, 0);
        _contact.Reset(Clock.Local(_group.Now));
    }

    /// <summary>True if the replica was notified that its disk has stalled.</summary>
    public bool IsStallReported => _isStallReported;

    private bool _isStallReported;
    private HaltReason? _haltReason;
    private string _haltDetail = "";

    private void Handle(in Effect effect)
    {
        switch (effect.Kind)
        {
            case EffectKind.Persist:
                Persist(effect.Record);
                break;
            case EffectKind.Send:
                Monitor?.OnSend(this, effect.Envelope);
                _group.Network.Send(Number, (int)effect.Envelope.To.Member.Value - 1, effect.Envelope, _group.Now);
                break;
            case EffectKind.Apply:
                Monitor?.OnCommitted(this, effect.Entries.Span);
                Waiters.OnApplyRequested(effect.Entries.Span, effect.Waiters.Span);
                EnqueueWork(new Work(effect.Entries, null, false));
                break;
            case EffectKind.TakeSnapshot:
                EnqueueWork(new Work(default, effect.Snapshot, false));
                break;
            case EffectKind.InstallSnapshot:
                Monitor?.OnInstallRequested(this, effect.Snapshot);
                Waiters.OnSnapshotInstalled(effect.Snapshot.Id.Index);
                EnqueueWork(new Work(default, effect.Snapshot, true));
                break;
            case EffectKind.ReadReady:
                OnReadReady(effect);
                break;
            case EffectKind.SetTimer:
                SetTimer(effect.Deadline);
                break;
            case EffectKind.RoleChanged:
                Monitor?.OnRoleChanged(this, effect.Role, effect.Term);
                (Role, Term) = (effect.Role, effect.Term);
                if (Role == RoleKind.Leader)
                    OnElected();
                break;
            case EffectKind.ConfigurationInForce:
                (Configuration, ConfigurationIndex) = (effect.Configuration, effect.Index.Value);
                _contact.Reset(Clock.Local(_group.Now));
                break;
            case EffectKind.Compact:
                if (_group.IsMonitored)
                    SafetyMonitor.OnCompact(this, effect.Index.Value);
                Disk.DropSnapshotsBelow(effect.Index.Value);
                break;
            case EffectKind.SendSnapshot or EffectKind.CancelSnapshot or EffectKind.StageSnapshot:
                SnapshotTransport.Handle(effect);
                break;
            case EffectKind.LeaderReady or EffectKind.LeadershipLost:
                Monitor?.LeaderBecomesReady(this, effect.Kind == EffectKind.LeaderReady, effect.At);
                break;
            case EffectKind.Halt:
                (_haltReason, _haltDetail) = (effect.HaltReason, effect.Detail);
                break;
            default:
                HandleResponse(effect);
                break;
        }
    }

    private void HandleResponse(in Effect effect)
    {
        switch (effect.Kind)
        {
            case EffectKind.Admitted:
                var at = effect.At;
                foreach (var proposal in effect.Proposals.Span)
                {
                    Waiters.Admitted(proposal.Waiter, at);
                    at = at with { Index = at.Index.Next };
                }

                break;
            case EffectKind.Refused:
                _group.Coverage.Count(effect.Reason == RefusalReason.Overloaded ? CoveragePoint.Overloaded : CoveragePoint.CommandRefused);
                if (effect.Reason == RefusalReason.Overloaded && _replica!.State.Log.Bytes > _group.Parameters.Options.MaxLogBytes / 2)
                    _group.Coverage.Count(CoveragePoint.LogFull);
                foreach (var proposal in effect.Proposals.Span)
                {
                    Waiters.Answered(proposal.Waiter, "Refused");
                    Reply(proposal.Waiter, AnswerKind.Refused, 0, effect.Leader);
                }

                break;
            case EffectKind.Lost:
                _group.Coverage.Count(CoveragePoint.CommandLost);
                Waiters.Lost(effect.Waiter, effect.At);
                Reply(effect.Waiter, AnswerKind.Lost, 0, Identity.None);
                break;
            case EffectKind.ReadFailed:
                foreach (var waiter in effect.Waiters.Span)
                {
                    Waiters.Answered(waiter, "ReadFailed");
                    Reply(waiter, AnswerKind.Refused, 0, effect.Leader);
                }

                break;
            case EffectKind.ChangeDone:
                Waiters.Answered(effect.Waiter, "ChangeDone");
                if (effect.Outcome == ChangeOutcome.Succeeded)
                    _group.Coverage.Count(CoveragePoint.ChangeSucceeded);
                break;
            case EffectKind.TransferDone:
                Waiters.Answered(effect.Waiter, "TransferDone");
                if (effect.Outcome is ChangeOutcome.Succeeded or ChangeOutcome.Abandoned)
                    _group.Coverage.Count(
                        effect.Outcome == ChangeOutcome.Succeeded ? CoveragePoint.TransferSucceeded : CoveragePoint.TransferAbandoned);
                break;
            default:
                throw new InvalidOperationException($"A simulated node does not know what to do for {effect.Kind}.");
        }
    }

    private void Persist(StorageRecord record)
    {
        Monitor?.BeforeWrite(this, record);
        Disk.Begin(record);
        Monitor?.AfterWrite(this, record);
        Schedule(SimulationEventKind.WatchdogDue, Watchdog, record.Number);
        if (!Disk.IsStalled)
            ScheduleFlush();
    }

    /// <summary>Makes the record in flight durable.</summary>
    private void CompleteWrite()
    {
        var record = Disk.InFlight!;
        _group.Recorder?.Stored(Disk.Identity, record.HardState ?? Disk.DurableHard, record);
        if (Disk.CompleteWrite() > 0)
            _group.Coverage.Count(CoveragePoint.DurableEntriesTruncated);
        Monitor?.OnDurable(this, record);
    }

    /// <summary>Schedules the completion or failure of the record in flight.</summary>
    private void ScheduleFlush()
    {
        var kind = Disk.NextWrite == WriteFault.None ? SimulationEventKind.Flushed : SimulationEventKind.FlushFailed;
        Schedule(kind, _random.Between(1, _group.Parameters.MaxFlush), Disk.InFlight!.Number);
    }

    private void OnDiskEvent(in SimulationEvent simulationEvent)
    {
        // The end of a stall may have scheduled the same flush a second time.
        if (simulationEvent.Kind is SimulationEventKind.Flushed or SimulationEventKind.FlushFailed
            && Disk.InFlight?.Number != simulationEvent.Number)
            return;
        switch (simulationEvent.Kind)
        {
            case SimulationEventKind.Flushed:
                if (_random.Happens(_group.Parameters.FalseFlushesPerMille))
                    Disk.DiscardWrite();
                else
                    CompleteWrite();
                Schedule(SimulationEventKind.FlushReported, _random.Between(0, SimulationParameters.Ms / 2), simulationEvent.Number);
                break;
            case SimulationEventKind.FlushReported:
                if (_isStallReported)
                    Step(Input.StorageResumed());
                _isStallReported = false;
                Monitor?.OnPersisted(this);
                Step(Input.Persisted(simulationEvent.Number));
                break;
            case SimulationEventKind.FlushFailed:
                _group.Coverage.Count(Disk.NextWrite == WriteFault.Fails ? CoveragePoint.WriteFailed : CoveragePoint.WriteFailedButLanded);
                if (Disk.NextWrite == WriteFault.FailsButLands)
                    CompleteWrite();
                Disk.NextWrite = WriteFault.None;
                Step(Input.StorageFailed(simulationEvent.Number));
                break;
            case SimulationEventKind.WatchdogDue:
                if (Disk.InFlight?.Number != simulationEvent.Number || _isStallReported)
                    break;
                _isStallReported = true;
                _group.Coverage.Count(CoveragePoint.DiskStalled);
                Step(Input.StorageStalled());
                break;
            case SimulationEventKind.StallEnded:
                Disk.IsStalled = false;
                if (Disk.InFlight is not null)
                    ScheduleFlush();
                break;
            default:
                throw new InvalidOperationException($"A simulated node does not know {simulationEvent.Kind}.");
        }
    }

    private void SetTimer(TimeSpan deadline)
    {
        _timer++;
        if (deadline != TimeSpan.MaxValue)
            _group.Events.Add(
                new SimulationEvent(
                    Math.Max(_group.Now, Clock.World(deadline.Ticks)), SimulationEventKind.Timer, Number, Incarnation, _timer, null));
        _deadline = deadline;
    }

    private TimeSpan _deadline = TimeSpan.MaxValue;

    /// <summary>Changes the clock's rate and reschedules the deadline in simulated time.</summary>
    public void Drift(long rate)
    {
        Clock.Drift(_group.Now, rate);
        if (IsUp)
            SetTimer(_deadline);
    }

    private void OnReadReady(in Effect effect)
    {
        foreach (var waiter in effect.Waiters.Span)
        {
            Waiters.Answered(waiter, "ReadReady");
            if (CurrentInput == InputKind.ReadRequested)
                Monitor?.OnLeaseRead(this);
            if (Role != RoleKind.Leader)
                _group.Coverage.Count(CoveragePoint.ReadThroughFollower);
            if (Machine.Applied >= effect.Index.Value)
                ServeRead(waiter);
            else
                _readsToServe.Add((effect.Index.Value, waiter));
        }
    }

    private void ServeRead(long waiter)
    {
        if (_requests.TryGetValue(waiter, out var asked))
            Reply(waiter, AnswerKind.Done, Machine.Read(asked.Request.Operation.Key), Identity.None);
    }

    /// <summary>A failed write ends the process, which starts again from its disk; any other reason is a defect.</summary>
    private void OnHalt(HaltReason reason)
    {
        _haltReason = null;
        if (reason != HaltReason.StorageFailed)
            throw new RuleViolationException("Halt", $"disk {Disk.Number} stops for {reason}: {_haltDetail}");

        // The host answers the waiters of entries released for applying. The replica must have answered all others.
        foreach (var work in _work)
        {
            foreach (var entry in work.Entries.Span)
                Waiters.Applied(entry.Id);
        }

        if (Waiters.Count > 0)
            throw new RuleViolationException(
                nameof(WaiterBook), $"disk {Disk.Number} stops and leaves {Waiters.Count} waiters without an answer");
        Crash();
        _group.Events.Add(new SimulationEvent(_group.Now + DownAfterFailure, SimulationEventKind.Restart, Number, 0, 0, null));
    }

    private void Schedule(SimulationEventKind kind, long after, long number, object? body = null) =>
        _group.Events.Add(new SimulationEvent(_group.Now + after, kind, Number, Incarnation, number, body));
}
