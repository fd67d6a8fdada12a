using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Raft.Leadership;

/// <summary>
/// Replicates the leader's log to every follower (§3.5, §10.2.1). Sends appends, handles their responses, and sends snapshots to followers
/// that lag too far (§5.3).
/// </summary>
internal sealed class Replication(RaftState state, Followers followers)
{
    /// <summary>Returns the time at which the first held append is due, or <paramref name="limit"/> if that is earlier.</summary>
    public TimeSpan DeadlineBefore(TimeSpan limit)
    {
        foreach (var follower in followers.All)
            limit = follower.HeldUntil < limit ? follower.HeldUntil.Value : limit;
        return limit;
    }

    /// <summary>Sends each follower as much as its state allows.</summary>
    /// <param name="mayHold">False to send appends that <see cref="AppendPacing"/> would hold back.</param>
    public void PushAll(bool mayHold)
    {
        AppendPacing.ChooseSpares(state, followers);
        foreach (var follower in followers.All)
            Push(follower, mayHold);
    }

    public void OnAppendResponse(Progress follower, AppendResponse message)
    {
        if (message.Success)
            OnAcknowledged(follower, message.Index);
        else
            OnRejected(follower, message);
    }

    public void OnHeartbeatResponse(Progress follower, HeartbeatResponse message)
    {
        HistoryRule.CheckVerified(state, message.Verified);
        StateReplacement.OnHeartbeatResponse(state, follower, message);
        if (message.Round == follower.MarkedRound)
        {
            follower.MarkedRound = 0;
            if (follower.State == ProgressState.Replicate && message.Verified.Next < follower.MarkedNext)
            {
                // Entries sent before that round did not arrive before it, so they were lost.
                follower.BecomeProbe(LogIndex.Max(follower.Match, message.Verified).Next);
            }
        }

        follower.OnRoundAnswered(message.Round, message.Verified, state.Now.Monotonic);
        var interval = state.Options.HeartbeatInterval;
        if (follower.State == ProgressState.Replicate && message.Verified > follower.Match
            && follower.StuckSince + interval <= state.Now.Monotonic)
            RequestAcknowledgement(follower, message.Verified);
    }

    public void OnInstallSnapshotResponse(Progress follower, InstallSnapshotResponse message)
    {
        if (message.Installed)
        {
            OnAcknowledged(follower, message.Index);
            return;
        }

        // The follower had all chunks but has still not installed the snapshot. It has crashed in between and needs the chunks again.
        if (follower.Transfer is { } transfer
            && transfer.Transfer == message.Transfer
            && follower.TransferSentAt + state.Options.ElectionTimeoutMin <= state.Now.Monotonic)
        {
            follower.TransferSentAt = null;
            if (state.Snapshot?.Transfer == transfer.Transfer && !state.Snapshots.IsLatestCorrupt)
            {
                state.Effects.Add(Effect.SendSnapshot(follower.Identity, transfer));
                return;
            }

            // The host may have replaced that snapshot with a newer one. Offer the follower the newer one instead.
            follower.BecomeProbe(follower.Match.Next);
            PinLog();
        }
    }

    public void OnSnapshotSendEnded(MemberId to, TransferId transfer, bool succeeded)
    {
        foreach (var follower in followers.All)
        {
            if (follower.Identity.Member == to)
                StateReplacement.OnSendEnded(state, follower, transfer);
            if (follower.Identity.Member != to || follower.Transfer?.Transfer != transfer)
                continue;
            if (succeeded)
            {
                // The transfer is complete only with the follower's acknowledgement, which follows the installation.
                follower.TransferSentAt = state.Now.Monotonic;
                continue;
            }

            follower.BecomeProbe(follower.Match.Next);
            follower.IsPaused = true;
        }

        PinLog();
    }

    /// <summary>
    /// Periodically resends snapshot offers, which may be lost, and cancels transfers to followers that have stopped responding.
    /// </summary>
    public void OnTick()
    {
        foreach (var follower in followers.All)
        {
            if (follower.Replacement is not null && state.Now.Monotonic - follower.ContactAt >= state.Options.SnapshotTransferTimeout)
                StateReplacement.Cancel(state, follower);
            if (follower.State != ProgressState.Snapshot)
                continue;
            if (state.Now.Monotonic - follower.ContactAt >= state.Options.SnapshotTransferTimeout)
                CancelTransfer(follower);
            else
                state.Send(follower.Identity, new InstallSnapshot(follower.Session, follower.Transfer!));
        }
    }

    /// <summary>Stops streaming to an unreachable member. Its next heartbeat response restarts replication.</summary>
    public void OnUnreachable(MemberId member)
    {
        foreach (var follower in followers.All)
        {
            if (follower.Identity.Member != member || follower.State != ProgressState.Replicate || follower.IsSelf)
                continue;
            follower.BecomeProbe(follower.Match.Next);
            follower.IsPaused = true;
        }
    }

    /// <summary>Cancels the snapshot transfer to a follower, because leadership has ended or the member was removed.</summary>
    public void Stop(Progress follower)
    {
        StateReplacement.Cancel(state, follower);
        if (follower.Transfer is { } transfer && !follower.Member.IsWitness)
            state.Effects.Add(Effect.CancelSnapshot(follower.Identity, transfer.Transfer));
    }

    /// <summary>Retains the log entries after every snapshot being transferred, so that its follower can continue from there.</summary>
    public void PinLog()
    {
        LogIndex? pinned = null;
        foreach (var follower in followers.All)
        {
            if (follower.Transfer is { } transfer)
                pinned = pinned is { } other ? LogIndex.Min(other, transfer.Id.Index) : transfer.Id.Index;
        }

        state.Compaction.PinnedAt = pinned;
    }

    private void OnAcknowledged(Progress follower, LogIndex index)
    {
        HistoryRule.CheckVerified(state, index);
        follower.Acknowledge(index, state.Now.Monotonic);
        if (follower.Transfer is { } transfer && follower.Match >= transfer.Id.Index)
        {
            follower.BecomeReplicate();
            PinLog();
        }

        follower.CatchUp = follower.CatchUp.Reached(
            follower.Match, state.Log.Last.Index, state.Now.Monotonic, state.Options.ElectionTimeoutMin);
    }

    private void OnRejected(Progress follower, AppendResponse message)
    {
        // A rejection is stale if it concerns an index that is known to match, or a probe other than the last.
        var isCurrent = follower.State switch
        {
            ProgressState.Probe => message.Index == follower.Next.Previous,
            ProgressState.Replicate => message.Index > follower.Match && message.Index < follower.Next,
            _ => false,
        };
        if (!isCurrent)
            return;

        var agreed = LogMatching.BackUp(state.Log, message.Hint);
        follower.BecomeProbe(LogIndex.Min(message.Index, agreed.Next));
    }

    private void Push(Progress follower, bool mayHold)
    {
        follower.HeldUntil = null;
        if (follower.IsSelf || follower.State == ProgressState.Snapshot)
            return;
        var isSpare = IsSpareWitness(follower);
        var limit = LastSendableIndex(follower, isSpare);
        if (isSpare && follower.Match >= limit)
            return;
        if (follower.Next <= state.Log.Base.Index)
        {
            // A follower that did not respond to the last offer gets no other until it responds again.
            if (!follower.IsPaused)
                OfferSnapshot(follower);
            return;
        }

        if (follower.State == ProgressState.Probe)
        {
            Probe(follower, limit);
            return;
        }

        while (follower.Next <= limit && follower.Window.HasRoom)
        {
            follower.HeldUntil = mayHold ? AppendPacing.HoldUntil(state, follower, limit) : null;
            if (follower.HeldUntil is not null)
                return;
            SendEntries(follower, limit);
        }
    }

    private void Probe(Progress follower, LogIndex limit)
    {
        if (follower.IsPaused)
            return;
        var entries = follower.HasProbed ? ReadOnlyMemory<Entry>.Empty : EntriesFor(follower, limit);
        SendAppend(follower, follower.Next.Previous, entries);
        var last = new LogIndex(follower.Next.Previous.Value + entries.Length);
        follower.OnProbeSent(last, entries.Length, BytesOf(entries), state.Now.Monotonic);
    }

    private void SendEntries(Progress follower, LogIndex limit)
    {
        var entries = EntriesFor(follower, limit);
        SendAppend(follower, follower.Next.Previous, entries);
        var last = entries.Span[^1].Index;
        follower.CommitSent = LogIndex.Max(follower.CommitSent, LogIndex.Min(state.Commit, last));
        follower.OnEntriesSent(last, entries.Length, BytesOf(entries), state.Now.Monotonic);
    }

    private static long BytesOf(ReadOnlyMemory<Entry> entries)
    {
        var bytes = 0L;
        foreach (var entry in entries.Span)
            bytes += entry.Size;
        return bytes;
    }

    private void SendAppend(Progress follower, LogIndex previous, ReadOnlyMemory<Entry> entries)
    {
        var term = state.Log.TermAt(previous)
            ?? throw new InvariantException($"Cannot send an append: the preceding entry {previous} is not in the log.");
        var (id, hash) = state.Log.Lineage.FingerprintOf(new EntryId(previous, term));
        state.Send(follower.Identity, new AppendEntries(follower.Session, id, state.Commit, entries) { PreviousTermHash = hash });
    }

    /// <summary>
    /// Returns the highest index that may be sent to the follower. A witness gets only entries that are durable on the leader. If it alone
    /// had an entry, its vote would be needed by members whose logs can never be as long as its own. That is not enough if the leader's
    /// storage can be lost, so a voting witness gets an entry last, when only witnesses are missing for commitment. Every entry that it has
    /// is then on (quorum - witnesses) full members (§11.7.2).
    /// </summary>
    private LogIndex LastSendableIndex(Progress follower, bool isSpareWitness)
    {
        if (!follower.Member.IsWitness)
            return state.Log.Last.Index;
        if (isSpareWitness)
            return LogIndex.Min(state.Storage.Durable, state.Configurations.AsOf(state.Commit).Index);
        return follower.Member.IsVoter ? LogIndex.Min(state.Storage.Durable, followers.MatchIgnoringWitnesses()) : state.Storage.Durable;
    }

    /// <summary>
    /// Returns true for a voting witness that no commit needs. It gets the log only up to the committed configuration, from which it knows
    /// that it is a member, and who the others are. A witness that has discarded its log needs entries to reach its vote floor.
    /// </summary>
    private bool IsSpareWitness(Progress follower) =>
        !follower.IsRepairing && follower.Member is { IsWitness: true, IsVoter: true } && followers.HasResponsiveDataQuorum();

    private void RequestAcknowledgement(Progress follower, LogIndex verified)
    {
        if (verified >= state.Log.Base.Index && verified <= state.Log.Last.Index)
            SendAppend(follower, verified, ReadOnlyMemory<Entry>.Empty);
    }

    private ReadOnlyMemory<Entry> EntriesFor(Progress follower, LogIndex limit)
    {
        var entries = state.Log.Slice(
            follower.Next,
            limit,
            Math.Min(state.Options.MaxAppendEntries, follower.Window.RoomEntries),
            Math.Min(state.Options.MaxAppendBytes, follower.Window.RoomBytes));
        if (!follower.Member.IsWitness)
            return entries;

        var stripped = new Entry[entries.Length];
        for (var i = 0; i < stripped.Length; i++)
            stripped[i] = entries.Span[i].Stripped();
        return stripped;
    }

    private void OfferSnapshot(Progress follower)
    {
        // A snapshot that was just installed locally can be sent on only when it is durable.
        if (state.Snapshot is not { } snapshot || snapshot.Id.Index < state.Log.Base.Index)
            return;

        // A witness needs no snapshot data. Other followers wait until the corrupt snapshot has been replaced.
        if (state.Snapshots.IsLatestCorrupt && !follower.Member.IsWitness)
            return;
        StateReplacement.Cancel(state, follower);
        follower.BecomeSnapshot(snapshot);
        PinLog();
        state.Send(follower.Identity, new InstallSnapshot(follower.Session, snapshot));
        if (!follower.Member.IsWitness)
            state.Effects.Add(Effect.SendSnapshot(follower.Identity, snapshot));
    }

    private void CancelTransfer(Progress follower)
    {
        Stop(follower);
        follower.BecomeProbe(follower.Match.Next);
        follower.IsPaused = true;
        PinLog();
    }
}
