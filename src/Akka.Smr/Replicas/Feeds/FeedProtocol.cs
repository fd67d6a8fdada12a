using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Runtime;

namespace Akka.Smr.Replicas.Feeds;

/// <summary>To <see cref="FeedActor"/>, from its replica: somebody asks for events.</summary>
/// <param name="Question">What.</param>
/// <param name="Asker">Who.</param>
/// <param name="IsFollowing">Whether this replica hears of new ones: it knows a leader, and is a member.</param>
internal sealed record ServeEvents(ReadEvents Question, IActorRef Asker, bool IsFollowing) : ILocalMessage;

/// <summary>To <see cref="FeedActor"/>, from its replica: a snapshot is to take the place of the log. Answered by <see cref="ChunksStored"/>.</summary>
internal sealed record StoreChunks(SnapshotMeta Snapshot) : ILocalMessage;

/// <summary>From <see cref="FeedActor"/>: what the log before this snapshot has closed is on the disk, and need not be made of the log again.</summary>
/// <param name="Snapshot">That of <see cref="StoreChunks"/>.</param>
/// <param name="Failure">Why it is not; null if it is.</param>
internal sealed record ChunksStored(SnapshotMeta Snapshot, string? Failure) : ILocalMessage;

/// <summary>From <see cref="FeedActor"/>: chunks are missing here, and who else may have them? Answered by <see cref="OtherReplicas"/>.</summary>
internal sealed record GetPeerReplicas : ILocalMessage
{
    public static GetPeerReplicas Instance { get; } = new();
}

/// <summary>From <see cref="FeedActor"/>: so many events are to be fetched from others.</summary>
internal sealed record EventsMissing(long Count) : ILocalMessage;

/// <summary>From <see cref="FeedActor"/>, once for each feed that came from a snapshot: it has said what is missing of it, if anything is.</summary>
internal sealed record EventsCounted : ILocalMessage
{
    public static EventsCounted Instance { get; } = new();
}

/// <summary>To <see cref="FeedActor"/>: the group's other replicas.</summary>
internal sealed record OtherReplicas(IReadOnlyList<IActorRef> Replicas) : ILocalMessage;
