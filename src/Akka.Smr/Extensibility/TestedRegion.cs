using Akka.Actor;
using Akka.Smr.Extensibility;

namespace Akka.Smr;

/// <summary>
/// A region for a test on several nodes: its name, its aggregate and its effects. <c>AggregateTest.Region</c> of Akka.Smr.Aggregates
/// creates it, and <c>SimulatedCluster</c> and <c>ReplicatedSystems</c> of Akka.Smr.TestKit run it. It is immutable.
/// </summary>
public abstract class TestedRegion
{
    // Neither of those packages references the other. Every task below continues on the thread of a simulation.
    internal TestedRegion(string name, Props aggregate) => (Name, Aggregate) = (name, aggregate);

    /// <summary>The region's name.</summary>
    public string Name { get; }

    internal Props Aggregate { get; }

    /// <summary>Starts the region on a node, with its settings in HOCON except for the nodes that bootstrap it.</summary>
    internal abstract IActorRef Start(Smr smr, IReadOnlyList<MemberAddress> members);

    /// <summary>Starts the region's subscribers on a node, after all regions.</summary>
    internal abstract void StartSubscribers(Smr smr);

    /// <summary>Waits briefly for the region's subscribers. Describes one that has not handled all events; null if there is none.</summary>
    internal abstract Task<string?> FindLaggingSubscriber(Smr smr);

    /// <summary>Addresses a message to an aggregate.</summary>
    internal abstract object Envelope(string id, object message);

    /// <summary>Returns the groups in a node's own copy of the plan; none before the region has bootstrapped.</summary>
    internal abstract IReadOnlyList<TestedGroup> GroupsOn(Smr smr);

    /// <summary>Returns the name of the node that leads an aggregate's shard and has just answered a read; null if none has.</summary>
    internal abstract Task<string?> FindLeader(Smr smr, string id);

    /// <summary>Reads the groups of the current plan. It is done only if nothing moves, and each shard serves exactly its slices.</summary>
    internal abstract Task<SmrResult<IReadOnlyList<TestedGroup>>> ReadSettledGroups(Smr smr);

    /// <summary>Starts to split a shard.</summary>
    internal abstract Task<SmrResult<bool>> Split(Smr smr, int shard);

    /// <summary>Starts to merge a shard into another.</summary>
    internal abstract Task<SmrResult<bool>> Merge(Smr smr, int shard, int into);

    /// <summary>Makes one attempt of a call. A command takes effect once, however many attempts it has.</summary>
    internal abstract Task<TestedReply> Send(Smr smr, TestedCall call, int attempt);

    /// <summary>Returns a stamp at which several regions can be read.</summary>
    internal abstract Task<SmrResult<long>> CurrentStamp(Smr smr, IEnumerable<string> regions);

    /// <summary>Queries all aggregates at a stamp. Throws <see cref="SmrRejectedException"/> if a shard cannot answer.</summary>
    internal abstract Task<IReadOnlyDictionary<string, T>> QueryAll<T>(Smr smr, long stamp, object query);

    /// <summary>
    /// Compares the region's events with the results of all calls. Returns the first contradiction, or null. Throws
    /// <see cref="SmrRejectedException"/> if a feed cannot be read.
    /// </summary>
    internal abstract Task<string?> FindContradiction(Smr smr, IReadOnlyList<TestedCall> calls);

    /// <summary>Returns the part of a failure or log message which says that an event handler is not deterministic, or null.</summary>
    internal abstract string? FindNondeterminism(string text);
}
