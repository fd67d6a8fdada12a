using Akka.Actor;
using Akka.Smr.Runtime;
using Envelope = Akka.Smr.Raft.Messages.Envelope;

namespace Akka.Smr.Protocol.Messages;

/// <summary>Tells the node liveness actor that the sending replica leads its group in this term, whether quiesced or active.</summary>
internal sealed record LeadershipGained(string Group, long Term) : ILocalMessage;

/// <summary>Tells the node liveness actor that the sending replica no longer leads its group.</summary>
internal sealed record LeadershipEnded(string Group) : ILocalMessage;

/// <summary>Asks the node liveness actor to notify a quiesced replica when the given node no longer leads its group in this term.</summary>
internal sealed record WatchQuiescedLeader(string Group, long Term, Address Leader, TimeSpan ElectionTimeout) : ILocalMessage;

/// <summary>Asks the node liveness actor to notify a quiesced leader when one of the given nodes no longer responds.</summary>
internal sealed record WatchQuiescedFollowers(string Group, IReadOnlyList<Address> Nodes, TimeSpan ElectionTimeout) : ILocalMessage;

/// <summary>Cancels a replica's watch of its leader or its followers, because its group has heartbeats again.</summary>
internal sealed record UnwatchNodes(string Group) : ILocalMessage;

/// <summary>Notifies a quiesced replica, once, that its leader of this term is lost.</summary>
internal sealed record QuiescedLeaderLost(long Term) : ILocalMessage;

/// <summary>Notifies a quiesced leader that the node of a follower no longer responds.</summary>
internal sealed record QuiescedFollowerLost : ILocalMessage;

/// <summary>Registers a starting replica with the node liveness actor as the recipient of its group's messages.</summary>
internal sealed record RegisterReplica(string Group) : ILocalMessage;

/// <summary>Asks the node liveness actor to send a heartbeat together with those of other groups to the same node.</summary>
internal sealed record SendHeartbeat(Address To, GroupHeartbeat Heartbeat, TimeSpan MaxDelay) : ILocalMessage;

/// <summary>A heartbeat or heartbeat response, with the name of its group.</summary>
internal readonly record struct GroupHeartbeat(string Group, Envelope Message);

/// <summary>The heartbeats and heartbeat responses of many groups, from one node liveness actor to another.</summary>
internal sealed record HeartbeatBatch(IReadOnlyList<GroupHeartbeat> All) : ISmrMessage;

/// <summary>
/// Sent periodically between node liveness actors, while replicas on the sender's node rely on members on the receiver's node.
/// </summary>
/// <param name="ListId">The id of the list of the groups that the receiver leads. It is unique across all nodes.</param>
/// <param name="Groups">The list, until the receiver has it; after that, empty.</param>
internal sealed record LivenessProbe(long ListId, IReadOnlyList<GroupTerm> Groups) : ISmrMessage;

/// <summary>A group and the term in which the probed node is believed to lead it.</summary>
internal readonly record struct GroupTerm(string Group, long Term);

/// <summary>The reply to a <see cref="LivenessProbe"/>: the node still leads all listed groups except these.</summary>
/// <param name="ListId">The probe's list id; zero if the list is unknown and must be resent.</param>
/// <param name="Gone">The groups that the node does not lead in the listed term.</param>
internal sealed record LivenessProbeResponse(long ListId, IReadOnlyList<string> Gone) : ISmrMessage;
