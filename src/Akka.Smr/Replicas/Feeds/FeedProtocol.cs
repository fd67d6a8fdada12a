using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Runtime;

namespace Akka.Smr.Replicas.Feeds;

/// <summary>To <see cref="FeedActor"/>, from its replica: serve a request for events.</summary>
/// <param name="Request">The request.</param>
/// <param name="ReplyTo">The recipient of the reply.</param>
/// <param name="IsFollowing">True if this replica receives new events: it is a standby, or a member that knows a leader.</param>
internal sealed record ServeEvents(ReadEvents Request, IActorRef ReplyTo, bool IsFollowing) : ILocalMessage;

/// <summary>
/// To <see cref="FeedActor"/>, from its replica: a snapshot is about to replace the log. The reply is <see cref="ChunksStored"/>.
/// </summary>
internal sealed record StoreChunks(SnapshotMeta Snapshot) : ILocalMessage;

/// <summary>
/// From <see cref="FeedActor"/>: the chunks that were closed before this snapshot are stored, and need not be rebuilt from the log.
/// </summary>
/// <param name="Snapshot">The snapshot of the <see cref="StoreChunks"/> request.</param>
/// <param name="Failure">The reason why they are not stored; null on success.</param>
internal sealed record ChunksStored(SnapshotMeta Snapshot, string? Failure) : ILocalMessage
{
    /// <summary>True if the request was for a checkpoint of tables. The length of a snapshot is never zero.</summary>
    public bool IsForCheckpoint => Snapshot.Length == 0;
}

/// <summary>
/// From <see cref="FeedActor"/>: requests the other replicas, which may have chunks that are missing here. The reply is
/// <see cref="OtherReplicas"/>.
/// </summary>
internal sealed record GetPeerReplicas : ILocalMessage
{
    public static GetPeerReplicas Instance { get; } = new();
}

/// <summary>From <see cref="FeedActor"/>: the number of events that must be fetched from other replicas, and the last one.</summary>
internal sealed record EventsMissing(long Count, long Last) : ILocalMessage;

/// <summary>
/// From <see cref="FeedActor"/>, once for each feed state restored from a snapshot: any missing events have been reported.
/// </summary>
internal sealed record EventsCounted : ILocalMessage
{
    public static EventsCounted Instance { get; } = new();
}

/// <summary>To <see cref="FeedActor"/>: the group's other replicas.</summary>
internal sealed record OtherReplicas(IReadOnlyList<IActorRef> Replicas) : ILocalMessage;

/// <summary>To <see cref="FeedActor"/>: backups need the chunks from this number on, even if they are trimmed.</summary>
internal sealed record PinChunks(long From) : ILocalMessage;

/// <summary>To <see cref="FeedActor"/>: requests a pinned chunk. The reply is <see cref="ChunkRead"/>.</summary>
internal sealed record ReadChunk(FeedChunk Chunk) : ILocalMessage;

/// <summary>From <see cref="FeedActor"/>: the events of a chunk; empty if they are missing on this replica.</summary>
internal sealed record ChunkRead(ReadOnlyMemory<byte> Events) : ILocalMessage;

/// <summary>From <see cref="FeedActor"/>: the store has failed before the oldest full window was stored. The actor retries.</summary>
internal sealed record EventWindowNotStored(LogIndex WindowEnd, string Reason) : ILocalMessage;

/// <summary>To <see cref="FeedActor"/>: start an <see cref="ErasureSweep"/>. The replies are <see cref="ChunksRewritten"/>.</summary>
internal sealed record RewriteChunks(FeedState Feed) : ILocalMessage;

/// <summary>From <see cref="FeedActor"/>: the progress of an <see cref="ErasureSweep"/>.</summary>
/// <param name="Left">The number of chunks that it has not checked yet.</param>
/// <param name="Obstacle">The reason why a checked chunk may still have erased events; null for none.</param>
internal sealed record ChunksRewritten(int Left, string? Obstacle) : ILocalMessage;
