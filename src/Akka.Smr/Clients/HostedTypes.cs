using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;
using Akka.Smr.Values.Names;

namespace Akka.Smr.Clients;

/// <summary>The types that this node's own code handles in each group or region, as its replicas describe them. Thread-safe.</summary>
internal sealed class HostedTypes : IExtension
{
    private readonly ConcurrentDictionary<string, IReadOnlyList<HandledType>> _byOwner = new(StringComparer.Ordinal);

    public static HostedTypes Of(ActorSystem system) => PerSystem.Get(system, static _ => new HostedTypes());

    /// <summary>Records the description of a replica on this node. Group 0 of a region runs none of the application's code.</summary>
    public void Record(GroupSettings group, GroupDescription description)
    {
        if (description.Handled.Count > 0 && (group.IsShard || group.Region.Length == 0))
            _byOwner[group.Owner] = description.Handled;
    }

    /// <summary>Returns the types of a group or of its region; null if no replica has run here.</summary>
    public IReadOnlyList<HandledType>? In(GroupSettings group) => _byOwner.GetValueOrDefault(group.Owner);
}
