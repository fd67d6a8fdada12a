using Akka.Smr.Raft.Election;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Roles;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Raft.Storage;

namespace Akka.Smr.Raft;

/// <summary>
/// One member of a Raft group, as a pure, deterministic state machine. All events enter through <see cref="Step"/>, and all actions leave
/// as effects. It has no clock, thread or random source of its own. The public types of this assembly are internal API, public only so that
/// the plugin can call them. The exceptions are <see cref="RaftOptions"/>, <see cref="LeaseTerms"/> and
/// <see cref="Sessions.SessionOptions"/>.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class RaftReplica
{
    private readonly RaftState _state;
    private readonly Invariants _invariants;
    private readonly bool _isNew;
    private readonly string? _storedConflict;
    private Role? _role;
    private bool _isHalted;

    // The configuration against which the member's kind was last checked. Most steps do not change it, so each is checked once.
    private Configuration? _kindCheckedIn;
    private TimeSpan? _armed;
    private (RoleKind Role, Term Term, Identity Leader)? _reportedRole;

    /// <summary>Creates a replica from its stored state. Its first input must be <see cref="InputKind.Started"/>.</summary>
    /// <param name="self">The member and its storage id.</param>
    /// <param name="group">The group that the member belongs to or is invited to join.</param>
    /// <param name="kind">Full member or witness.</param>
    /// <param name="recovered">The state recovered from storage.</param>
    /// <param name="options">The limits and timeouts.</param>
    /// <exception cref="InvalidDataException">A stored configuration cannot be read.</exception>
    public RaftReplica(Identity self, GroupId group, MemberKind kind, RecoveredState recovered, RaftOptions options)
    {
        ArgumentNullException.ThrowIfNull(recovered);
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        (_isNew, _storedConflict) = (recovered.LastRecord == 0, recovered.Conflict);
        _invariants = new Invariants();
        try
        {
            _state = new RaftState(self, group, kind, recovered, options);
        }
        catch (CorruptDataException corruption)
        {
            throw new InvalidDataException(corruption.Message, corruption);
        }
    }

    /// <summary>
    /// Processes one input and returns the effects to execute, in order. Time never moves backwards: an earlier value is treated as the
    /// previous one. The effects are valid until the next step.
    /// </summary>
    public ReadOnlySpan<Effect> Step(in Input input, Instant now)
    {
        _state.Effects.Clear();
        if (now.Monotonic > _state.Now.Monotonic)
            _state.Now = now;
        else
            _state.Now = now with { Monotonic = _state.Now.Monotonic };

        if (_isHalted)
        {
            HaltedReplica.OnInput(_state, input);
            return _state.Effects.All;
        }

        try
        {
            Dispatch(input);
            FinishStep();
        }
        catch (InvariantException broken)
        {
            _state.Effects.KeepOnlyReplies();
            Halt(HaltReason.InvariantBroken, broken.Message);
        }
        catch (CorruptDataException corruption)
        {
            _state.Effects.KeepOnlyReplies();
            Halt(HaltReason.Damaged, corruption.Message);
        }
        catch (TwoHistoriesException conflict)
        {
            _state.Effects.KeepOnlyReplies();
            _state.Conflict = conflict.Message;
            LeaveRole();
            HaltedReplica.StoreConflict(_state);
        }

        return _state.Effects.All;
    }

    private void Dispatch(in Input input)
    {
        if (_role is null && input.Kind != InputKind.Started)
            throw new InvalidOperationException($"The replica's first input must be {InputKind.Started}, but was {input.Kind}.");

        if (input.Kind is InputKind.Proposed or InputKind.ReadRequested or InputKind.ChangeRequested or InputKind.TransferRequested)
            _role!.OnActivity();

        switch (input.Kind)
        {
            case InputKind.Started:
                Start(isWithOthers: input.Flag != 0);
                break;
            case InputKind.TimerFired:
                _armed = null;
                Become(_role!.OnTimer());
                break;
            case InputKind.Received:
                Receive(input.Envelope);
                break;
            case InputKind.Proposed:
                Become(_role!.OnProposed(input.Proposals));
                break;
            case InputKind.ReadRequested:
                Become(_role!.OnReadRequested(input.Waiters, (ReadMode)input.Flag));
                break;
            case InputKind.ChangeRequested:
                Become(_role!.OnChangeRequested(input.Number, (MembershipIntent)input.Body!, force: input.Flag == 1));
                break;
            case InputKind.TransferRequested:
                Become(_role!.OnTransferRequested(input.Number, (MemberId)input.Body!));
                break;
            case InputKind.Persisted:
                OnPersisted(input.Number);
                break;
            case InputKind.StorageFailed:
                Halt(HaltReason.StorageFailed, $"The write of record {input.Number} failed, or its outcome is unknown.");
                break;
            case InputKind.StorageStalled:
                _state.IsStalled = true;
                Become(_role!.OnStorageStalled());
                break;
            case InputKind.StorageResumed:
                _state.IsStalled = false;
                break;
            case InputKind.Applied:
                _state.Machine.OnApplied(new LogIndex(input.Number));
                Become(_role!.OnApplied());
                break;
            case InputKind.SnapshotTaken:
                _state.Snapshots.OnTaken((SnapshotMeta)input.Body!);
                break;
            case InputKind.SnapshotNotTaken:
                _state.Snapshots.OnFailed();
                Become(_role!.OnSnapshotNotTaken());
                break;
            case InputKind.SnapshotDamaged:
                _state.Snapshots.OnCorrupt((TransferId)input.Body!);
                break;
            case InputKind.SnapshotWanted when input.Flag != 0:
                _state.Snapshots.RequestOptional();
                break;
            case InputKind.SnapshotWanted:
                _state.Snapshots.Request();
                break;
            case InputKind.SnapshotStaged:
                Become(_role!.OnSnapshotStaged((TransferId)input.Body!));
                break;
            case InputKind.SnapshotSendEnded:
                Become(_role!.OnSnapshotSendEnded(new MemberId(input.Number), (TransferId)input.Body!, input.Flag != 0));
                break;
            case InputKind.PeerHint:
                Become(_role!.OnPeerHint(new MemberId(input.Number), (PeerHintKind)input.Flag));
                break;
            default:
                if (!TryDispatchCopyInput(input))
                    DispatchResultInput(input);
                break;
        }
    }

    private void Start(bool isWithOthers)
    {
        if (_role is not null)
            throw new InvalidOperationException("The replica has already been started.");
        var role = new Follower(_state);
        _role = role;
        _state.Incarnation = _state.Storage.LastNumber + 1;
        if (_state.Snapshot is { } snapshot && snapshot.Group != Group)
        {
            Halt(HaltReason.WrongIdentity, $"The storage belongs to group {snapshot.Group}, not to {Group}.");
            return;
        }

        if (_storedConflict is not null)
            Halt(HaltReason.TwoHistories, _storedConflict);
        if (_storedConflict is not null || !CheckMemberKind())
            return;

        // The lease promise of an earlier incarnation is lost, so assume that one was made and honour it (§6.4.1).
        if (!_isNew && _state.Lease is { } lease)
            _state.WithholdVotesUntil = _state.Now.Monotonic + VoteRule.StickyFor(_state.Options, lease);
        if (isWithOthers && _state.Lease is null)
            role.OnStartedWithOthers();

        // The initial configuration is part of the first record, so the member cannot campaign before it is durable.
        if (_isNew && _state.Snapshot is { } founding)
            _state.Storage.Add(founding);
        if (_state.Configurations.Latest is { } configuration)
            _state.Effects.Add(Effect.ConfigurationInForce(configuration, _state.Configurations.LatestIndex));
        if (_state.Snapshot is { } state && state.Id.Index > LogIndex.Zero && Kind == MemberKind.Full)
            _state.Machine.IssueInstall(state);
    }

    private void OnPersisted(long number)
    {
        var storage = _state.Storage;
        if (number > storage.LastNumber)
            throw new InvariantException($"Record {number} was reported as durable, but the last record issued is {storage.LastNumber}.");
        if (number != storage.InFlight)
            return;

        var snapshot = storage.Complete();
        _state.Outbox.Release(_state.Hard, storage);
        if (snapshot is not null)
            _state.OnSnapshotDurable(snapshot);
        Become(_role!.OnPersisted());
    }

    /// <summary>
    /// Applies the term rule (§3.3) with all of its exceptions. This is the only place where a member adopts a later term from a message.
    /// </summary>
    private void Receive(Envelope envelope)
    {
        if (envelope.Group != Group || envelope.To != Self || envelope.From == Self || envelope.Term < Term.Zero
            || envelope.Term > Term.Latest)
        {
            _state.Dropped++;
            return;
        }

        HistoryRule.CheckSender(_state, envelope, hasLeader: envelope.Term < Term && _role!.IsSticky);

        // A member that requests votes has no contact with a leader.
        if (envelope.Body is PreVote or RequestVote or ReadIndexRequest)
            _role!.OnActivity();

        if (envelope.Term < Term)
        {
            RejectStaleTerm(envelope);
            return;
        }

        if (envelope.Term > Term)
        {
            switch (envelope.Body)
            {
                // A pre-vote carries a term that no member has entered yet, and a granted response echoes it (§9.6).
                case PreVote:
                case PreVoteResponse { Granted: true }:
                    break;

                // A member in contact with its leader, or a leader in contact with a quorum, does not even adopt the term (§4.2.3).
                case RequestVote { Force: false } when _role!.IsSticky:
                    return;

                default:
                    _state.EnterTerm(envelope.Term, Identity.None);
                    Become(Follower.InNewTerm(_state, _role!));
                    break;
            }
        }

        Become(_role!.OnMessage(envelope));
    }

    /// <summary>
    /// Rejects a request from an earlier term with the current term; otherwise a member with a later term could never be led again. Drops a
    /// response from an earlier term as stale.
    /// </summary>
    private void RejectStaleTerm(Envelope envelope)
    {
        switch (envelope.Body)
        {
            case AppendEntries append:
                _state.Send(envelope.From, new AppendResponse(append.Session, false, append.Previous.Index, EntryId.Zero));
                break;
            case Heartbeat heartbeat:
                _state.Send(envelope.From, new HeartbeatResponse(heartbeat.Session, heartbeat.Round, LogIndex.Zero, 0, EntryCodec.Version));
                break;
            case InstallSnapshot install:
                _state.Send(envelope.From, new InstallSnapshotResponse(install.Session, install.Meta.Transfer, false, LogIndex.Zero));
                break;
            case PreVote:
                _state.Send(envelope.From, new PreVoteResponse(false));
                break;
            case RequestVote:
                _state.Send(envelope.From, new RequestVoteResponse(false));
                break;
            case ReadIndexRequest read:
                _state.Send(envelope.From, new ReadIndexResponse(read.Incarnation, read.Context, false, LogIndex.Zero));
                break;
            default:
                _state.Dropped++;
                break;
        }
    }

    private void Become(Role next)
    {
        if (ReferenceEquals(next, _role))
            return;
        var before = _role!;
        _role = next;
        before.OnExit();
    }

    private void FinishStep()
    {
        if (_isHalted || !CheckMemberKind())
            return;
        Become(_role!.OnStepEnd());
        _state.Snapshots.TakeIfDue();
        if (_state.Storage.Next(_state.Log, _state.Hard, _state.Copied) is { } record)
            _state.Effects.Add(Effect.Persist(record));
        _invariants.CheckStep(_state, _role);
        ReportRoleChange();
        ArmTimer();
    }

    /// <summary>
    /// Checks that the active configuration lists this member with its actual kind (§11.7.2), and halts if not. A full member listed as a
    /// witness would be sent entries without payloads, and a witness listed as a full member would be assumed to have them. The replica
    /// halts before it writes or sends anything under that configuration.
    /// </summary>
    private bool CheckMemberKind()
    {
        var configuration = _state.Configurations.Latest;
        if (ReferenceEquals(configuration, _kindCheckedIn))
            return true;
        if (configuration?.Find(Self) is { } own && own.Kind != Kind)
        {
            _state.Effects.KeepOnlyReplies();
            Halt(HaltReason.WrongIdentity, $"The configuration lists this member as {own.Kind}, but it was started as {Kind}.");
            return false;
        }

        _kindCheckedIn = configuration;
        return true;
    }

    private void ReportRoleChange()
    {
        var current = (_role!.Kind, _state.Term, _state.Leader);
        if (_reportedRole == current)
            return;
        _reportedRole = current;
        _state.Effects.Add(Effect.RoleChanged(current.Kind, current.Term, current.Leader));
    }

    private void ArmTimer()
    {
        // A postponed deadline needs no new timer: the old one fires early and finds nothing due.
        var deadline = _role!.Deadline;
        if (_armed <= deadline || deadline == TimeSpan.MaxValue)
            return;
        _armed = deadline;
        _state.Effects.Add(Effect.SetTimer(deadline));
    }

    private void Halt(HaltReason reason, string detail)
    {
        LeaveRole();
        _state.Effects.Add(Effect.Halt(reason, detail));
    }

    private void LeaveRole()
    {
        _isHalted = true;
        _role?.OnExit();
        _state.Effects.Add(Effect.RoleChanged(RoleKind.Halted, _state.Term, Identity.None));
    }
}
