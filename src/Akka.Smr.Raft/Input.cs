using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Raft;

/// <summary>An event that the host passes to a replica.</summary>
internal readonly struct Input
{
    internal const byte RoutineFlag = 2;
    internal const byte PacedFlag = 3;

    private Input(
        InputKind kind, long number = 0, object? body = null, ReadOnlyMemory<Proposal> proposals = default,
        ReadOnlyMemory<long> waiters = default, byte flag = 0)
    {
        Kind = kind;
        Number = number;
        Body = body;
        Proposals = proposals;
        Waiters = waiters;
        Flag = flag;
    }

    /// <summary>The kind of event.</summary>
    public InputKind Kind { get; }

    /// <summary>A record number, a waiter, a log index or a member id, depending on the kind.</summary>
    public long Number { get; }

    /// <summary>The commands of <see cref="InputKind.Proposed"/>.</summary>
    public ReadOnlyMemory<Proposal> Proposals { get; }

    /// <summary>The waiters of <see cref="InputKind.ReadRequested"/>.</summary>
    public ReadOnlyMemory<long> Waiters { get; }

    /// <summary>The message of <see cref="InputKind.Received"/>.</summary>
    public Envelope Envelope => (Envelope)Body!;

    internal object? Body { get; }

    internal byte Flag { get; }

    /// <summary>Starts the replica. Must be the first input.</summary>
    public static Input Started() => new(InputKind.Started);

    /// <summary>
    /// Starts the replica when other members may be starting too. The replica starts a pre-vote early instead of waiting for an election
    /// timeout. The pre-vote does not disrupt a live leader, and the replica first waits out any lease that it may have promised. Must be
    /// the first input.
    /// </summary>
    public static Input StartedWithOthers() => new(InputKind.Started, flag: 1);

    /// <summary>
    /// Forbids or allows campaigns. A member that is elected before it finds its snapshot corrupt raises the vote floors of its voters
    /// above the log of an absent member, which can then no longer repair them.
    /// </summary>
    public static Input CampaignHeld(bool isHeld) => new(InputKind.CampaignHeld, flag: isHeld ? (byte)1 : (byte)0);

    /// <summary>The timer's deadline has been reached.</summary>
    public static Input TimerFired() => new(InputKind.TimerFired);

    /// <summary>A message from a peer has arrived.</summary>
    public static Input Received(Envelope envelope) => new(InputKind.Received, body: envelope);

    /// <summary>Commands have arrived. The host may reuse the memory after the step, but not the payloads.</summary>
    public static Input Proposed(ReadOnlyMemory<Proposal> proposals) => new(InputKind.Proposed, proposals: proposals);

    /// <summary>Asks a leader to let a follower commit the current entries as soon as both have stored them.</summary>
    public static Input AnnouncementWanted(Identity follower) => new(InputKind.AnnouncementWanted, body: follower);

    /// <summary>Reads have arrived. The replica owns the memory until they are answered.</summary>
    public static Input ReadRequested(ReadOnlyMemory<long> waiters, ReadMode mode) =>
        new(InputKind.ReadRequested, waiters: waiters, flag: (byte)mode);

    /// <summary>Requests a membership change. The intent describes the complete target membership.</summary>
    public static Input ChangeRequested(long waiter, MembershipIntent intent) => new(InputKind.ChangeRequested, waiter, intent);

    /// <summary>
    /// Requests a membership change. The intent describes the complete target membership. A forced change starts even if it leaves no live
    /// majority.
    /// </summary>
    public static Input ChangeRequested(long waiter, MembershipIntent intent, bool force) =>
        new(InputKind.ChangeRequested, waiter, intent, flag: force ? (byte)1 : (byte)0);

    /// <summary>Requests a leadership transfer to the given member, or to the best suited one for <see cref="MemberId.None"/>.</summary>
    public static Input TransferRequested(long waiter, MemberId to) => new(InputKind.TransferRequested, waiter, to);

    /// <summary>The record with this number and all earlier records are durable.</summary>
    public static Input Persisted(long number) => new(InputKind.Persisted, number);

    /// <summary>The write of this record failed, or its outcome is unknown.</summary>
    public static Input StorageFailed(long number) => new(InputKind.StorageFailed, number);

    /// <summary>The storage does not respond. The replica gives up leadership and does not campaign.</summary>
    public static Input StorageStalled() => new(InputKind.StorageStalled);

    /// <summary>The storage responds again.</summary>
    public static Input StorageResumed() => new(InputKind.StorageResumed);

    /// <summary>The state machine has applied everything up to this index.</summary>
    public static Input Applied(LogIndex index) => new(InputKind.Applied, index.Value);

    /// <summary>The snapshot requested by <see cref="EffectKind.TakeSnapshot"/> is durable. Its length and digest are filled in.</summary>
    public static Input SnapshotTaken(SnapshotMeta meta) => new(InputKind.SnapshotTaken, body: meta);

    /// <summary>The requested snapshot could not be taken.</summary>
    public static Input SnapshotNotTaken() => new(InputKind.SnapshotNotTaken);

    /// <summary>
    /// The local snapshot with this transfer id can no longer be read. If it is the latest one, the replica takes another as soon as
    /// possible and sends none until then. A leader that fails to take the replacement transfers its leadership.
    /// </summary>
    public static Input SnapshotDamaged(TransferId transfer) => new(InputKind.SnapshotDamaged, body: transfer);

    /// <summary>Requests a snapshot as soon as there is anything new to save, regardless of the thresholds.</summary>
    public static Input SnapshotWanted() => new(InputKind.SnapshotWanted);

    /// <summary>Like <see cref="SnapshotWanted"/>, for a snapshot that the host may decline; see <see cref="Effect.IsOptional"/>.</summary>
    public static Input OptionalSnapshotWanted() => new(InputKind.SnapshotWanted, flag: 1);

    /// <summary>Like <see cref="SnapshotWanted"/>, but it does not set <see cref="RaftReplica.IsSnapshotAwaited"/>.</summary>
    public static Input PacedSnapshotWanted() => new(InputKind.SnapshotWanted, flag: PacedFlag);

    /// <summary>Like <see cref="PacedSnapshotWanted"/>, but it is ignored while a snapshot is in progress.</summary>
    public static Input RoutineSnapshotWanted() => new(InputKind.SnapshotWanted, flag: RoutineFlag);

    /// <summary>The transfer requested by <see cref="EffectKind.StageSnapshot"/> is complete, durable and verified.</summary>
    public static Input SnapshotStaged(TransferId transfer) => new(InputKind.SnapshotStaged, body: transfer);

    /// <summary>
    /// The peer has received all chunks requested by <see cref="EffectKind.SendSnapshot"/>, or the host has abandoned the transfer.
    /// </summary>
    public static Input SnapshotSendEnded(MemberId to, TransferId transfer, bool succeeded) =>
        new(InputKind.SnapshotSendEnded, to.Value, transfer, flag: succeeded ? (byte)1 : (byte)0);

    /// <summary>
    /// The state machine has contradicted a result in the log. The replica gives up leadership. It still votes and stores entries, but
    /// applies none, takes no snapshot and does not campaign until it installs a snapshot. Ignored while an installation is pending.
    /// </summary>
    public static Input Diverged() => new(InputKind.Diverged);

    /// <summary>Makes a diverged replica request the leader's snapshot and install it, even if its own log is complete.</summary>
    public static Input ReplacementWanted() => new(InputKind.ReplacementWanted);

    /// <summary>The requested snapshot cannot be completed until later entries are applied. Until then a full log accepts them.</summary>
    public static Input SnapshotAwaitsEntries() => new(InputKind.SnapshotAwaitsEntries);

    /// <summary>
    /// The entries after the last snapshot should take at most this much memory; null for no limit. A snapshot is due at that size. See
    /// also <see cref="RaftReplica.IsSnapshotLagging"/>.
    /// </summary>
    public static Input LogShareChanged(long? bytes) => new(InputKind.LogShareChanged, bytes ?? long.MaxValue);

    /// <summary>
    /// The entries that the last snapshot covers may take at most this much memory; null for no limit. Only a snapshot transfer keeps more.
    /// </summary>
    public static Input TailShareChanged(long? bytes) => new(InputKind.TailShareChanged, bytes ?? long.MaxValue);

    /// <summary>
    /// This size replaces <see cref="RaftOptions.SnapshotAfterBytes"/> if it is greater. <see cref="RaftReplica.MaxLogBytes"/> rises in
    /// proportion, and falls again only when a snapshot has made room.
    /// </summary>
    public static Input SnapshotThresholdChanged(long bytes) => new(InputKind.SnapshotThresholdChanged, bytes);

    /// <summary>The log has held entries of this version before it was compacted, so all members can read it.</summary>
    public static Input VersionUsed(int version) => new(InputKind.VersionUsed, version);

    /// <summary>
    /// Committed entries that follow <paramref name="previous"/> have arrived from any replica. They are not applied yet.
    /// </summary>
    public static Input Copied(EntryId previous, ReadOnlyMemory<Entry> entries) => new(InputKind.Copied, body: (previous, entries));

    /// <summary>
    /// The replica from which this one copies is in this term. It must precede what that replica has sent, because an entry may have been
    /// committed in a later term than its own, and the leader of a term in between may lack it (§3.6.2).
    /// </summary>
    public static Input SourceTerm(Term term) => new(InputKind.SourceTerm, term.Value);

    /// <summary>Any replica has offered its snapshot. Installing it applies everything that it covers, released or not.</summary>
    public static Input CopyOffered(Identity from, SnapshotMeta snapshot) => new(InputKind.CopyOffered, body: (from, snapshot));

    /// <summary>The copied entries up to this committed entry may be applied, now or when they arrive.</summary>
    public static Input Released(EntryId last) => new(InputKind.Released, body: last);

    /// <summary>Keeps the entries after an index for a standby, as long as the log has room to spare. Null ends that.</summary>
    public static Input Retained(LogIndex? after) => new(InputKind.Retained, after?.Value ?? -1);

    /// <summary>
    /// Requests a record that stores the commit index, unless the last record covers all committed commands. Every record stores that
    /// index, so only the last commands before a pause need this.
    /// </summary>
    public static Input CommitRecordWanted() => new(InputKind.CommitRecordWanted);

    /// <summary>Asks for a record or a snapshot that replaces the stored records. The host repeats it until they are deleted.</summary>
    public static Input RewriteWanted() => new(InputKind.RewriteWanted);

    /// <summary>
    /// Another replica of the group has committed the entries up to this one, and has this lineage. The replica halts if they contradict
    /// its own committed entries. A former member needs this, because no leader sends it anything.
    /// </summary>
    public static Input HistoryReported(EntryId committed, LogLineage lineage) =>
        new(InputKind.HistoryReported, body: (committed, lineage));

    /// <summary>Passes on an observation of the host about a peer.</summary>
    public static Input PeerHint(MemberId member, PeerHintKind kind) => new(InputKind.PeerHint, member.Value, flag: (byte)kind);

    /// <inheritdoc />
    public override string ToString() => Kind switch
    {
        InputKind.Received => $"Received({Envelope})",
        InputKind.Proposed => $"Proposed({Proposals.Length})",
        InputKind.ReadRequested => $"ReadRequested({Waiters.Length})",
        _ => Body is null ? $"{Kind}({Number})" : $"{Kind}({Number}, {Body})",
    };
}
