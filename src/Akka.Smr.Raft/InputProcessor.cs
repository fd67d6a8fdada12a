using Akka.Smr.Raft.Election;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Roles;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Raft;

/// <summary>
/// Runs the steps of a <see cref="RaftReplica"/>. It passes each input to the state or the role, issues the writes and reports that follow
/// from it, and halts the replica if a rule is broken.
/// </summary>
internal sealed class InputProcessor(RaftState state, ActiveRole role, Invariants invariants, bool isNew, string? storedConflict)
{
    // The configuration against which the member's kind was last checked. Most steps do not change it, so each is checked once.
    private Configuration? _kindCheckedIn;

    /// <inheritdoc cref="RaftReplica.Step" />
    public ReadOnlySpan<Effect> Step(in Input input, Instant now)
    {
        state.Effects.Clear();
        if (now.Monotonic > state.Now.Monotonic)
            state.Now = now;
        else
            state.Now = now with { Monotonic = state.Now.Monotonic };

        if (role.IsHalted)
        {
            HaltedReplica.OnInput(state, input);
            return state.Effects.All;
        }

        try
        {
            Dispatch(input);
            FinishStep();
        }
        catch (InvariantException broken)
        {
            state.Effects.KeepOnlyReplies();
            role.Halt(HaltReason.InvariantBroken, broken.Message);
        }
        catch (CorruptDataException corruption)
        {
            state.Effects.KeepOnlyReplies();
            role.Halt(HaltReason.Damaged, corruption.Message);
        }
        catch (TwoHistoriesException conflict)
        {
            state.Effects.KeepOnlyReplies();
            state.Conflict = conflict.Message;
            role.Leave();
            HaltedReplica.StoreConflict(state);
        }

        return state.Effects.All;
    }

    public InputProcessor Clone(RaftState into, ActiveRole clonedRole) =>
        new(into, clonedRole, invariants.Clone(clonedRole.Current), isNew, storedConflict);

    private void Dispatch(in Input input)
    {
        if (!role.HasStarted && input.Kind != InputKind.Started)
            throw new InvalidOperationException($"The replica's first input must be {InputKind.Started}, but was {input.Kind}.");

        if (input.Kind is InputKind.Proposed or InputKind.ReadRequested or InputKind.ChangeRequested or InputKind.TransferRequested)
            role.Current.OnActivity();

        switch (input.Kind)
        {
            case InputKind.Started:
                Start(isWithOthers: input.Flag != 0);
                break;
            case InputKind.TimerFired:
                role.OnTimerFired();
                break;
            case InputKind.Received:
                TermRule.Receive(state, role, input.Envelope);
                break;
            case InputKind.Proposed:
                role.Become(role.Current.OnProposed(input.Proposals));
                break;
            case InputKind.AnnouncementWanted:
                (role.Current as Leader)?.Announcements.Request((Identity)input.Body!);
                break;
            case InputKind.ReadRequested:
                role.Become(role.Current.OnReadRequested(input.Waiters, (ReadMode)input.Flag));
                break;
            case InputKind.ChangeRequested:
                role.Become(role.Current.OnChangeRequested(input.Number, (MembershipIntent)input.Body!, force: input.Flag == 1));
                break;
            case InputKind.TransferRequested:
                role.Become(role.Current.OnTransferRequested(input.Number, (MemberId)input.Body!));
                break;
            case InputKind.Persisted:
                OnPersisted(input.Number);
                break;
            case InputKind.StorageFailed:
                role.Halt(HaltReason.StorageFailed, $"The write of record {input.Number} failed, or its outcome is unknown.");
                break;
            case InputKind.StorageStalled:
                state.IsStalled = true;
                role.Become(role.Current.OnStorageStalled());
                break;
            case InputKind.StorageResumed:
                state.IsStalled = false;
                break;
            case InputKind.Applied:
                state.Machine.OnApplied(new LogIndex(input.Number));
                role.Become(role.Current.OnApplied());
                break;
            case InputKind.SnapshotTaken:
                state.Snapshots.OnTaken((SnapshotMeta)input.Body!);
                break;
            case InputKind.SnapshotNotTaken:
                state.Snapshots.OnFailed();
                role.Become(role.Current.OnSnapshotNotTaken());
                break;
            case InputKind.SnapshotDamaged:
                state.Snapshots.OnCorrupt((TransferId)input.Body!);
                break;
            case InputKind.SnapshotWanted when input.Flag == Input.RoutineFlag:
                state.Snapshots.RequestRoutine();
                break;
            case InputKind.SnapshotWanted when input.Flag == Input.PacedFlag:
                state.Snapshots.RequestPaced();
                break;
            case InputKind.SnapshotWanted when input.Flag != 0:
                state.Snapshots.RequestOptional();
                break;
            case InputKind.SnapshotWanted:
                state.Snapshots.Request();
                break;
            case InputKind.SnapshotStaged:
                role.Become(role.Current.OnSnapshotStaged((TransferId)input.Body!));
                break;
            case InputKind.SnapshotSendEnded:
                role.Become(role.Current.OnSnapshotSendEnded(new MemberId(input.Number), (TransferId)input.Body!, input.Flag != 0));
                break;
            case InputKind.PeerHint:
                role.Become(role.Current.OnPeerHint(new MemberId(input.Number), (PeerHintKind)input.Flag));
                break;
            default:
                if (!new LogCopier(state, role).TryHandle(input))
                    DispatchResultInput(input);
                break;
        }
    }

    /// <summary>Handles the inputs of a host that verifies its results and its stored data.</summary>
    private void DispatchResultInput(in Input input)
    {
        switch (input.Kind)
        {
            case InputKind.Diverged:
                Diverge();
                break;
            case InputKind.ReplacementWanted:
                state.Divergence.RequestReplacement();
                break;
            case InputKind.SnapshotAwaitsEntries:
                state.Snapshots.OnAwaitsEntries();
                break;
            case InputKind.LogShareChanged:
                state.Snapshots.LogShare = input.Number;
                break;
            case InputKind.TailShareChanged:
                state.Compaction.LimitTail(input.Number);
                break;
            case InputKind.SnapshotThresholdChanged:
                state.Snapshots.ChangeThreshold(input.Number);
                break;
            case InputKind.VersionUsed:
                state.OnVersionUsed((int)input.Number);
                break;
            case InputKind.RewriteWanted:
                JournalRewrite.Start(state);
                break;
            case InputKind.CommitRecordWanted:
                state.Storage.RequestCommitRecord(state.Log, state.Copied);
                break;
            case InputKind.CampaignHeld:
                HoldCampaign(input.Flag != 0);
                break;
            case InputKind.HistoryReported:
                var (committed, lineage) = ((EntryId, LogLineage))input.Body!;
                HistoryRule.Check(state, committed, lineage);
                break;
            default:
                throw new InvalidOperationException($"Input {input.Kind} has no handler.");
        }
    }

    private void HoldCampaign(bool isHeld)
    {
        state.IsCampaignHeld = isHeld;

        // The short first timeout may have passed in the meantime.
        if (!isHeld && state is { Lease: null, LeaderContactAt: null, VotedAt: null } && role.Current is Follower follower)
            follower.OnStartedWithOthers();
    }

    private void Diverge()
    {
        if (!state.Divergence.TryDiverge())
            return;

        // Every role reacts as it does to a stalled storage: it becomes a follower, and a leader hands over first.
        role.Current.OnActivity();
        role.Become(role.Current.OnStorageStalled());
    }

    private void Start(bool isWithOthers)
    {
        if (role.HasStarted)
            throw new InvalidOperationException("The replica has already been started.");
        var follower = new Follower(state);
        role.Become(follower);
        state.Incarnation = state.Storage.LastNumber + 1;
        if (state.Snapshot is { } snapshot && snapshot.Group != state.Group)
        {
            role.Halt(HaltReason.WrongIdentity, $"The storage belongs to group {snapshot.Group}, not to {state.Group}.");
            return;
        }

        if (storedConflict is not null)
            role.Halt(HaltReason.TwoHistories, storedConflict);
        if (storedConflict is not null || !CheckMemberKind())
            return;

        // The lease promise of an earlier incarnation is lost, so assume that one was made and honour it (§6.4.1).
        if (!isNew && state.Lease is { } lease)
            state.WithholdVotesUntil = state.Now.Monotonic + VoteRule.StickyFor(state.Options, lease);
        if (state.Floor.StoredLease > (state.Lease?.Duration ?? TimeSpan.Zero))
            state.WithholdVotesUntil = state.Now.Monotonic + state.Floor.StoredLease + state.Options.ElectionTimeoutMin;
        if (isWithOthers && state.Lease is null)
            follower.OnStartedWithOthers();

        // The initial configuration is part of the first record, so the member cannot campaign before it is durable.
        if (isNew && state.Snapshot is { } founding)
            state.Storage.Add(founding);
        if (state.Configurations.Latest is { } configuration)
            state.Effects.Add(Effect.ConfigurationInForce(configuration, state.Configurations.LatestIndex));
        if (state.Snapshot is { } saved && saved.Id.Index > LogIndex.Zero && state.Kind == MemberKind.Full)
            state.Machine.IssueInstall(saved);
    }

    private void OnPersisted(long number)
    {
        var storage = state.Storage;
        if (number > storage.LastNumber)
            throw new InvariantException($"Record {number} was reported as durable, but the last record issued is {storage.LastNumber}.");
        if (number != storage.InFlight)
            return;

        var snapshot = storage.Complete();
        state.Floor.OnPersisted();
        state.Outbox.Release(state.Hard, storage);
        if (snapshot is not null)
            state.OnSnapshotDurable(snapshot);
        role.Become(role.Current.OnPersisted());
    }

    private void FinishStep()
    {
        if (role.IsHalted || !CheckMemberKind())
            return;
        role.Become(role.Current.OnStepEnd());
        state.Snapshots.TakeIfDue();
        if (state.Storage.Next(state.Log, state.Hard, state.Copied, state.Floor) is { } record)
            state.Effects.Add(Effect.Persist(record));
        invariants.CheckStep(state, role.Current);
        role.ReportChange();
        role.ArmTimer();
    }

    /// <summary>
    /// Checks that the active configuration lists this member with its actual kind (§11.7.2), and halts if not. A full member listed as a
    /// witness would be sent entries without payloads, and a witness listed as a full member would be assumed to have them. The replica
    /// halts before it writes or sends anything under that configuration.
    /// </summary>
    private bool CheckMemberKind()
    {
        var configuration = state.Configurations.Latest;
        if (ReferenceEquals(configuration, _kindCheckedIn))
            return true;
        if (configuration?.Find(state.Self) is { } own && own.Kind != state.Kind)
        {
            state.Effects.KeepOnlyReplies();
            role.Halt(
                HaltReason.WrongIdentity, $"The configuration lists this member as {own.Kind}, but it was started as {state.Kind}.");
            return false;
        }

        _kindCheckedIn = configuration;
        return true;
    }
}
