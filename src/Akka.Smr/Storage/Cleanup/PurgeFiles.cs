using System.Collections.Immutable;
using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Cleanup;

/// <summary>
/// Passes through the actors that own a replica's files, starting with the journal. Each removes what a snapshot has made obsolete, or
/// states why it cannot yet. No actor stores the request, so the requester may repeat it at will.
/// </summary>
/// <param name="Index">No file may keep an entry up to this index, or an earlier state.</param>
/// <param name="Next">The actors that have not had the request yet.</param>
/// <param name="Requester">Gets the reply.</param>
/// <param name="Success">The reply if no actor has an obstacle.</param>
internal sealed record PurgeFiles(LogIndex Index, ImmutableStack<IActorRef> Next, IActorRef Requester, FilesPurged Success) : ILocalMessage
{
    /// <summary>The obstacle of a journal whose deletions are not complete.</summary>
    public const string RecordsRemain = "Its journal has not deleted the older records yet.";

    /// <summary>The last event that a replica has deleted past its records actor; null if that actor deletes the records.</summary>
    public long? DeletedUpTo { get; init; }

    /// <summary>Passes the request on, or ends it with an obstacle that may soon be gone. Thread-safe.</summary>
    public void Continue(string? obstacle)
    {
        if (obstacle is not null)
            Requester.Tell(Success with { Obstacle = obstacle, IsTransient = true }, ActorRefs.NoSender);
        else if (Next.IsEmpty)
            Requester.Tell(Success, ActorRefs.NoSender);
        else
            Next.Peek().Tell(this with { Next = Next.Pop() }, ActorRefs.NoSender);
    }
}
