using Akka.Smr.Coordination.Keys;
using CoordinationNode = Akka.Smr.Coordination.Coordination;

namespace Akka.Smr.Benchmarks.Aging;

/// <summary>Watches many keys of the coordination store, and writes ten of them.</summary>
internal sealed class WatchLoad(IServiceProvider host) : AgingLoad(host, "coordination")
{
    public override Task Operate(int number, bool hasKey) => CoordinationNode.Get(Actors).Keys.Put($"devices/{number % 10}", "on");

    public override async Task StartReader(int number)
    {
        var (keys, key) = (CoordinationNode.Get(Actors).Keys, $"devices/{number}");
        Readers.Add(Follow(keys.Watch(key, new WatchOptions { FromRevision = await keys.Put(key, "on") })));
    }

    private static async Task Follow(IAsyncEnumerable<KeyChange> changes)
    {
        await foreach (var _ in changes)
        {
            // Only the delivery is measured.
        }
    }
}
