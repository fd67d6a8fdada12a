using System.Collections.Concurrent;
using System.Collections.Immutable;
using Akka.Actor;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;

namespace Akka.Smr.Protocol;

/// <summary>
/// What a node has learned from its Akka.Cluster about the past of groups and regions. It is empty outside a cluster, and is never stored:
/// each node passes it to those that join later. Thread-safe, with one actor as its writer.
/// </summary>
internal sealed class ClusterObservations : IExtension
{
    private readonly ConcurrentDictionary<RestoreTarget, bool> _existed = new();
    private readonly ConcurrentDictionary<(RestoreTarget Part, Address Node), bool> _denials = new();
    private volatile ImmutableSortedSet<string> _departed = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);
    private volatile ImmutableHashSet<Address> _withoutPlugin = [];

    /// <summary>
    /// The nodes that have just been found not to run Akka.Smr, and that would log a warning for each of its messages. It is kept only
    /// while a group of this node waits for its first start.
    /// </summary>
    public ImmutableHashSet<Address> WithoutPlugin
    {
        get => _withoutPlugin;
        set => _withoutPlugin = value;
    }

    /// <summary>The addresses of the voters of this node's groups that have left the cluster in order, and have not returned.</summary>
    public ImmutableSortedSet<string> Departed
    {
        get => _departed;
        set => _departed = value;
    }

    public static ClusterObservations Of(ActorSystem system) => PerSystem.Get(system, static _ => new ClusterObservations());

    /// <inheritdoc cref="PartReport.HasExisted" />
    public bool HasExisted(RestoreTarget part) => _existed.ContainsKey(part);

    /// <summary>Returns true if a node's latest reply has shown no sign that a group or region has ever existed.</summary>
    public bool HasDenied(RestoreTarget part, Address node) => _denials.GetValueOrDefault((part, node));

    public void RecordExistence(RestoreTarget part) => _existed[part] = true;

    /// <summary>Records a node's reply; null if it does not run Akka.Smr.</summary>
    public void Record(RestoreTarget part, Address node, NodeInventory? reply)
    {
        var report = reply?.Find(part);

        // Data alone is no proof, because a bootstrap may fail before it is stored.
        if (report is { HasExisted: true } or { HasLeader: true })
            RecordExistence(part);
        _denials[(part, node)] = report is null or { State: <= PartState.Empty };
    }

    /// <summary>Forgets a node's replies, because another process may take its address.</summary>
    public void Forget(Address node)
    {
        WithoutPlugin = WithoutPlugin.Remove(node);
        foreach (var key in _denials.Keys.Where(key => key.Node == node))
            _denials.TryRemove(key, out _);
    }
}
