using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Scrubbing;

/// <summary>A stored record that belongs to no replica.</summary>
/// <param name="Name">Its name in a finding.</param>
/// <param name="Id">Its persistence id.</param>
/// <param name="PluginId">Its snapshot store.</param>
/// <param name="Keeper">The actor that has it in memory, and handles <see cref="RewriteRecord"/>.</param>
internal sealed record NodeRecord(string Name, string Id, string PluginId, IActorRef Keeper)
{
    /// <summary>Its sequence number; null if the highest counts.</summary>
    public long? Number { get; init; }

    /// <summary>The group or region whose scrubs check it; null for all.</summary>
    public string? Owner { get; init; }
}

/// <summary>Asks an actor to store its record again, from memory. There is no reply.</summary>
internal sealed record RewriteRecord : ILocalMessage;

/// <summary>The <see cref="NodeRecord"/>s that are known to be stored, for the scrubs of a node's replicas. Thread-safe.</summary>
internal sealed class NodeRecords : IExtension
{
    private readonly ConcurrentDictionary<string, NodeRecord> _records = new(StringComparer.Ordinal);

    public IEnumerable<NodeRecord> All => _records.Values.OrderBy(static record => record.Id, StringComparer.Ordinal);

    public static NodeRecords Of(ActorSystem system) => PerSystem.Get(system, static _ => new NodeRecords());

    public void Add(NodeRecord record) => _records[record.Id] = record;
}
