using Akka.Event;

namespace Akka.Smr.Protocol.Messages;

/// <summary>To the guardian of a node: reply with a <see cref="NodeInventory"/>.</summary>
/// <param name="Number">Identifies the node within one survey.</param>
internal sealed record GetInventory(int Number) : ISmrMessage, IDeadLetterSuppression;

/// <summary>The groups and regions that a node has started, as replicas or as proxies.</summary>
/// <param name="Number">The number of the request.</param>
/// <param name="Groups">The groups outside regions.</param>
/// <param name="Regions">The regions.</param>
internal sealed record NodeInventory(int Number, IReadOnlyList<InventoryGroup> Groups, IReadOnlyList<string> Regions)
    : ISmrMessage, IDeadLetterSuppression;

/// <summary>A group in a <see cref="NodeInventory"/>.</summary>
/// <param name="Name">The group's name.</param>
/// <param name="Addresses">The members in the node's settings, and the node itself if it has a replica.</param>
internal sealed record InventoryGroup(string Name, IReadOnlyList<string> Addresses);
