using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Smr.Persistence.Protos;

namespace Akka.Smr.Persistence.Clients;

/// <summary>
/// Remembers how much of its history each persistent actor of this node knows. Akka.Persistence's messages do not say so, and a sequence
/// number is no substitute: a rejected event uses up a number. An entry lives as long as the actor's reference. Thread-safe.
/// </summary>
/// <param name="siteTerm">Returns the term of the site's record, which changes whenever the primary does.</param>
internal sealed class Writers(Func<long> siteTerm)
{
    private readonly ConditionalWeakTable<IActorRef, Knowledge> _actors = [];

    /// <summary>Records the highest number that an actor's recovery saw.</summary>
    public void Recovered(IActorRef actor, string persistenceId, long highest) =>
        _actors.AddOrUpdate(actor, new Knowledge(persistenceId, highest, LastWriter: null, RejectedWriter: null) { SiteTerm = siteTerm() });

    /// <summary>Records the highest number that an actor has stored.</summary>
    public void Wrote(IActorRef actor, string persistenceId, string writer, long highest) =>
        _actors.AddOrUpdate(actor, new Knowledge(persistenceId, highest, writer, RejectedWriter: null));

    /// <summary>Records that an actor's sequence number has advanced without a stored event.</summary>
    public void Rejected(IActorRef actor, string persistenceId, string writer)
    {
        if (Of(actor, persistenceId) is { } known)
            _actors.AddOrUpdate(actor, known with { RejectedWriter = writer });
    }

    /// <summary>Returns the fence of an actor's next write.</summary>
    /// <remarks>
    /// If the other site has been the primary since the recovery, the recovered events may have been lost and replaced by as many others.
    /// The fence then claims that the actor wrote the last event, so the journal refuses the write unless that is so.
    /// </remarks>
    public Fence FenceOf(IActorRef actor, string persistenceId, string writer) => Of(actor, persistenceId) is { } known
        ? new Fence { Writer = writer, Seen = known.Seen, Continues = known.LastWriter == writer || MayBeLost(known) }
        : new Fence { Writer = writer };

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
        _actors.TryGetValue(actor, out var known) && known.PersistenceId == persistenceId ? known : null;

    private sealed record Knowledge(string PersistenceId, long Seen, string? LastWriter, string? RejectedWriter)
    {
        public long SiteTerm { get; init; }
    }
}
