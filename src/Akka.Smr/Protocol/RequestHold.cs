using System.Collections.Concurrent;
using System.Collections.Immutable;
using Akka.Actor;
using Akka.Smr.Runtime;

namespace Akka.Smr.Protocol;

/// <summary>
/// The rules by which a node's replicas refuse some requests for a while, as if their leader were not ready. The senders retry
/// until their timeout. A rule may use what only this node knows, because a refusal is never logged. Thread-safe.
/// </summary>
[ExtensionApi]
internal sealed class RequestHold
{
    private ImmutableArray<Predicate<object>> _rules = [];

    /// <summary>Stands for a read of the group's feed that gives events to the application.</summary>
    public static object EventRead { get; } = new();

    /// <summary>Returns the rules of a group.</summary>
    public static RequestHold OfGroup(ActorSystem system, string group) => Of(system, group, isRegion: false);

    /// <summary>Returns the rules that all shards of a region share.</summary>
    public static RequestHold OfShards(ActorSystem system, string region) => Of(system, region, isRegion: true);

    /// <summary>Returns the rules that apply to a replica.</summary>
    public static RequestHold Of(ActorSystem system, GroupSettings replica) =>
        replica.IsShard ? OfShards(system, replica.Region) : OfGroup(system, replica.Name);

    /// <summary>Adds a rule, which returns true for a deserialized request that must wait. It runs on any thread.</summary>
    public void Add(Predicate<object> rule) => ImmutableInterlocked.Update(ref _rules, rules => rules.Add(rule));

    public bool Holds(object request)
    {
        foreach (var rule in _rules)
        {
            if (rule(request))
                return true;
        }

        return false;
    }

    private static RequestHold Of(ActorSystem system, string name, bool isRegion) =>
        PerSystem.Get(system, static _ => new Registry()).Holds.GetOrAdd((name, isRegion), static _ => new RequestHold());

    private sealed class Registry : IExtension
    {
        public ConcurrentDictionary<(string Name, bool IsRegion), RequestHold> Holds { get; } = new();
    }
}
