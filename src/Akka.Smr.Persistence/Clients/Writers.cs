using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Smr.Persistence.Protos;

namespace Akka.Smr.Persistence.Clients;

/// <summary>The snapshot with which an actor has begun its recovery.</summary>
/// <param name="Range">The range that was searched.</param>
/// <param name="SequenceNr">The snapshot's number; zero if there was none.</param>
/// <param name="Mark">The history in which the snapshot was found.</param>
internal sealed record LoadedSnapshot(SnapshotRange Range, long SequenceNr, Mark? Mark);

/// <summary>
/// Remembers how much of its history each persistent actor of this node knows. Akka.Persistence's messages do not say so, and a sequence
/// number is no substitute: a rejected event uses up a number. An entry lives as long as the actor's reference. Thread-safe.
/// </summary>
/// <param name="siteTerm">Returns the term of the site's record, which changes whenever the primary does.</param>
internal sealed class Writers(Func<long> siteTerm)
{
    // A write replaces only the content of the box. Every garbage collection would visit a table entry that has a new value.
    private readonly ConditionalWeakTable<IActorRef, StrongBox<Knowledge?>> _actors = [];
    private readonly ConditionalWeakTable<IActorRef, LoadedSnapshot> _loaded = [];

    /// <summary>Records the snapshot that an actor has loaded.</summary>
    public void Loaded(IActorRef actor, LoadedSnapshot snapshot) => _loaded.AddOrUpdate(actor, snapshot);

    /// <summary>Returns and forgets the snapshot that an actor has loaded; null if it has not asked this journal for one.</summary>
    public LoadedSnapshot? TakeLoaded(IActorRef actor, string persistenceId) =>
        _loaded.TryGetValue(actor, out var loaded) && _loaded.Remove(actor) && loaded.Range.PersistenceId == persistenceId ? loaded : null;

    /// <summary>Records the state that an actor's recovery saw.</summary>
    public void Recovered(IActorRef actor, string persistenceId, Answer<StreamRow> stream, DateTimeOffset startedAt) =>
        Remember(actor, new Knowledge(persistenceId)
        {
            Seen = stream.Value.Highest,
            Mark = stream.Value.Mark,
            RecoveredAt = new RecoveredAt { Index = stream.Index, Ticks = startedAt.UtcTicks, GroupRootId = stream.Value.GroupRootId },
            SiteTerm = siteTerm(),
        });

    /// <summary>Records the highest number that an actor has stored, and the mark of that write if the journal has reported one.</summary>
    public void Wrote(IActorRef actor, string persistenceId, string writer, long highest, Mark? mark)
    {
        var known = Of(actor, persistenceId) ?? new Knowledge(persistenceId);
        Remember(actor, known with { Seen = highest, Mark = mark, LastWriter = writer, RejectedWriter = null });
    }

    /// <summary>Records that an actor's sequence number has advanced without a stored event.</summary>
    public void Rejected(IActorRef actor, string persistenceId, string writer)
    {
        if (Of(actor, persistenceId) is { } known)
            Remember(actor, known with { RejectedWriter = writer });
    }

    /// <summary>Returns the fence of an actor's next write.</summary>
    /// <remarks>
    /// Version 1 of the state machine, which runs until all members are upgraded, ignores the mark. If the other site has been the primary
    /// since the recovery, the fence therefore claims that the actor wrote the last event, and version 1 refuses it unless that is so.
    /// </remarks>
    public Fence FenceOf(IActorRef actor, string persistenceId, string writer) => Of(actor, persistenceId) is { } known
        ? new Fence { Writer = writer, Seen = known.Seen, Continues = known.LastWriter == writer || MayBeLost(known), Mark = known.Mark }
        : new Fence { Writer = writer };

    /// <summary>Returns what an actor knows, for a snapshot or a deletion; null if it has neither recovered nor written this id.</summary>
    public Fence? KnownBy(IActorRef actor, string persistenceId) => Of(actor, persistenceId) is { } known
        ? new Fence
        {
            Writer = known.LastWriter ?? "",
            Seen = known.Seen,
            Continues = known.LastWriter is not null,
            Mark = known.Mark,
            RecoveredAt = known.RecoveredAt,
        }
        : null;

    /// <summary>
    /// Returns the fence of a snapshot that covers the numbers of rejected events, or null for any other snapshot. Without it another
    /// incarnation could store events under those numbers, and a recovery from the snapshot would skip them.
    /// </summary>
    public Fence? FenceOfSnapshot(IActorRef actor, string persistenceId, long sequenceNr) =>
        Of(actor, persistenceId) is { RejectedWriter: { } writer } known && sequenceNr > known.Seen
            ? FenceOf(actor, persistenceId, writer)
            : null;

    private bool MayBeLost(Knowledge known) => known is { LastWriter: null, Seen: > 0 } && known.SiteTerm != siteTerm();

    private Knowledge? Of(IActorRef actor, string persistenceId) =>
        _actors.TryGetValue(actor, out var box) && Volatile.Read(ref box.Value) is { } known && known.PersistenceId == persistenceId
            ? known
            : null;

    private void Remember(IActorRef actor, Knowledge known) =>
        Volatile.Write(ref _actors.GetOrAdd(actor, static _ => new StrongBox<Knowledge?>()).Value, known);

    private sealed record Knowledge(string PersistenceId)
    {
        public long Seen { get; init; }

        public Mark? Mark { get; init; }

        public RecoveredAt? RecoveredAt { get; init; }

        public string? LastWriter { get; init; }

        public string? RejectedWriter { get; init; }

        public long SiteTerm { get; init; }
    }
}
