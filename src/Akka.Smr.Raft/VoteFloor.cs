using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Storage;

namespace Akka.Smr.Raft;

/// <summary>
/// Stands in for a log that the member has discarded as corrupt. A member may lose entries, but must never vote as if it had not had them
/// (Alagappan et al., Protocol-Aware Recovery for Consensus-Based Storage). Until its durable log is as up to date as the discarded one,
/// it does not campaign, and votes only for logs that are.
/// </summary>
internal sealed class VoteFloor(RaftState state, LogPromises stored) : IPromiseSource
{
    /// <summary>The floor; zero if there is none. Invariant: never decreases before the durable log has reached it.</summary>
    public EntryId Id { get; private set; } = stored.IsRepairing ? stored.Floor : EntryId.Zero;

    public bool IsActive => Id != EntryId.Zero;

    /// <summary>The lease that an earlier incarnation may have promised. Its configuration may have been discarded.</summary>
    public TimeSpan StoredLease => stored.Lease;

    /// <inheritdoc cref="Messages.HeartbeatResponse.RepairIncarnation" />
    public long RepairIncarnation => IsActive ? state.Incarnation : 0;

    public LogPromises PromisesAt(LogIndex written)
    {
        var last = IdAt(written);
        var committed = state.Log.Lineage.FingerprintOf(IdAt(LogIndex.Min(state.Copied, written)));
        var lease = state.Configurations.AsOf(written).Configuration?.Lease?.Duration ?? TimeSpan.Zero;
        if (state.Now.Monotonic < state.WithholdVotesUntil && stored.Lease > lease)
            lease = stored.Lease;
        if (last.IsAtLeastAsUpToDateAs(Id))
            return new LogPromises(last, committed, lease, IsRepairing: false);

        // A log of earlier terms may be longer than the discarded one. The floor's index must cover every acknowledgement too.
        Id = Id with { Index = LogIndex.Max(Id.Index, written) };
        return new LogPromises(Id, committed.Id.Index < stored.Committed.Id.Index ? stored.Committed : committed, lease, IsRepairing: true);
    }

    /// <summary>Removes the floor once the durable log has reached it.</summary>
    public void OnPersisted()
    {
        if (IsActive && state.Storage.Durable >= state.Log.Base.Index && IdAt(state.Storage.Durable).IsAtLeastAsUpToDateAs(Id))
            Id = EntryId.Zero;
    }

    public VoteFloor Clone(RaftState into) => new(into, stored) { Id = Id };

    private EntryId IdAt(LogIndex index) =>
        new(index, state.Log.TermAt(index) ?? throw new InvariantException($"Entry {index} is not in the log."));
}
