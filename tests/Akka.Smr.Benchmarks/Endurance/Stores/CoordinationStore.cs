using System.Text.Json;
using Akka.Actor;
using Akka.Smr.Coordination.Keys;

namespace Akka.Smr.Benchmarks.Endurance.Stores;

/// <summary>Lists in keys. A write is conditional and is read back through a watch. The first writer also takes a lock.</summary>
internal sealed class CoordinationStore(ActorSystem system) : IListStore
{
    // A replica keeps 8 MiB of compacted revisions for its watches. Smaller values would not fill that during the warm-up.
    private const int ValueBytes = 6 << 10;

    private readonly Coordination.Coordination _store = Coordination.Coordination.Get(system);

    public async Task<Tail> Append(Call call)
    {
        var key = call.ListName();
        await using var held = call.Writer == 0 ? await _store.Lock("lists").Acquire() : null;
        var entry = await _store.Keys.Get(key);
        var unchanged = entry is null ? KeyCondition.Missing(key) : KeyCondition.ModifiedAt(key, entry.ModRevision);
        var result = await _store.Keys.Transact(
            held is null ? [unchanged] : [unchanged, held.StillHeld],
            [KeyOperation.Put(key, JsonSerializer.Serialize(TailOf(entry).Append(call.Value)).PadRight(ValueBytes))]);
        if (!result.Succeeded)
            throw new SmrRejectedException(SmrRejection.Unavailable, "The key has changed, or the lock is lost.");
        await foreach (var change in _store.Keys.Watch(KeyRange.One(key), new WatchOptions { FromRevision = result.Revision }))
            return TailOf(change.Entry);
        throw new InvalidDataException($"The watch has ended without revision {result.Revision}.");
    }

    public async Task<Tail> Read(Call call) => TailOf(await _store.Keys.Get(call.ListName()));

    private static Tail TailOf(KeyEntry? entry) => entry is null ? Tail.Empty : JsonSerializer.Deserialize<Tail>(entry.Text)!;
}
