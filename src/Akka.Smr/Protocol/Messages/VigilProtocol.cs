using Akka.Actor;
using Akka.Smr.Runtime;
using Envelope = Akka.Smr.Raft.Messages.Envelope;

namespace Akka.Smr.Protocol.Messages;

/// <summary>From a replica to its node's vigil: it leads its group in this term, asleep or awake.</summary>
internal sealed record Leads(string Group, long Term) : ILocalMessage;

/// <summary>From a replica to its node's vigil: it leads its group no more.</summary>
internal sealed record LeadsNoMore(string Group) : ILocalMessage;

/// <summary>From a replica that sleeps to its node's vigil: tell me when the one on that node does not lead my group in this term any more.</summary>
internal sealed record WatchQuiescedLeader(string Group, long Term, Address Leader) : ILocalMessage;

/// <summary>From a replica to its node's vigil: it hears its leader by itself again.</summary>
internal sealed record UnwatchQuiescedLeader(string Group) : ILocalMessage;

/// <summary>To a replica that sleeps, once: its leader of this term is gone.</summary>
internal sealed record LeaderIsGone(long Term) : ILocalMessage;

/// <summary>From a replica to its node's vigil, when it begins: whatever comes for its group is for it.</summary>
internal sealed record RegisterReplica(string Group) : ILocalMessage;

/// <summary>From a replica to its node's vigil: to be sent with those of other groups to the same node.</summary>
internal sealed record SendBeat(Address To, Beat Beat) : ILocalMessage;

/// <summary>A heartbeat, or the answer to one, and whose it is.</summary>
internal readonly record struct Beat(string Group, Envelope Message);

/// <summary>From vigil to vigil: heartbeats, and answers to them, of many groups.</summary>
internal sealed record HeartbeatBatch(IReadOnlyList<Beat> All) : ISmrMessage;

/// <summary>From vigil to vigil, again and again while replicas of the sender's node rely on leaders of the receiver's.</summary>
/// <param name="List">Names the list of those groups. No two lists of any node have the same number.</param>
/// <param name="Groups">The list, until the receiver has it; then nothing.</param>
internal sealed record LivenessProbe(long List, IReadOnlyList<GroupTerm> Groups) : ISmrMessage;

/// <summary>A group, and the term in which it is said to be led.</summary>
internal readonly record struct GroupTerm(string Group, long Term);

/// <summary>The answer to a <see cref="LivenessProbe"/>: all of them are led, but for these.</summary>
/// <param name="List">Echoed; zero where the list is not known, and is to be sent again.</param>
/// <param name="Gone">Names of groups that are not led there in the term of the list.</param>
internal sealed record PulseAnswer(long List, IReadOnlyList<string> Gone) : ISmrMessage;
