using System.Collections.Immutable;
using Akka.Smr.Protocol.Messages;

namespace Akka.Smr.Node.Rollouts;

/// <summary>The members that have recently run an actor system without Akka.Smr, according to successive surveys. Immutable.</summary>
internal sealed class MembersWithoutPlugin
{
    // Every node lacks the plugin for a moment while it starts.
    private static readonly TimeSpan MinDuration = TimeSpan.FromSeconds(5);

    // A member counts while an update restarts it, and until the group is bootstrapped. If that takes longer, it has failed.
    private static readonly TimeSpan Retention = TimeSpan.FromMinutes(5);

    private readonly ImmutableDictionary<string, (TimeSpan First, TimeSpan Last)> _seen;

    private MembersWithoutPlugin(ImmutableDictionary<string, (TimeSpan First, TimeSpan Last)> seen) => _seen = seen;

    public static MembersWithoutPlugin None { get; } = new([]);

    public IReadOnlyCollection<string> Addresses =>
        [.. _seen.Where(static member => member.Value.Last - member.Value.First >= MinDuration).Select(static member => member.Key)];

    /// <summary>Adds the answers of a survey. A member that shows any data is forgotten.</summary>
    public MembersWithoutPlugin After(IReadOnlyDictionary<string, NodeInventory> nodes, TimeSpan now)
    {
        var next = Addresses.Where(address => now - _seen[address].Last < Retention && !HasData(nodes.GetValueOrDefault(address)))
            .ToImmutableDictionary(static address => address, address => _seen[address]);
        foreach (var (address, _) in nodes.Where(static node => node.Value == NodeInventory.WithoutPlugin))
            next = next.SetItem(address, (_seen.TryGetValue(address, out var seen) ? seen.First : now, now));
        return new MembersWithoutPlugin(next);
    }

    private static bool HasData(NodeInventory? node) => node?.ListStarted().Any(part => node.StateOf(part) >= PartState.Outside) == true;
}
