using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Journal;

/// <summary>The <see cref="SharedHighWaterMarkStore"/>s of an actor system. Each is made for the first group that needs it, and stays.</summary>
internal sealed class SharedHighWaterMarkStores(ExtendedActorSystem system) : IExtension
{
    private readonly ConcurrentDictionary<string, Lazy<IActorRef>> _boards = new(StringComparer.Ordinal);
    private int _count;

    /// <summary>That of a group's storage; null if it shares none.</summary>
    public static IActorRef? For(ActorSystem system, GroupSettings settings, IActorRef store, string dispatcher) =>
        settings.StorageName.Length > 0 ? system.WithExtension<SharedHighWaterMarkStores, Provider>().Find(settings, store, dispatcher) : null;

    private IActorRef Find(GroupSettings settings, IActorRef store, string dispatcher) => _boards.GetOrAdd(
        JournalIds.Board(settings),
        id => new(() => system.SystemActorOf(
            SharedHighWaterMarkStore.Props(id, store, settings.JournalWriteTimeout).OnThreads(HighThroughputDispatcher.On(system, dispatcher)), $"smr-marks-{Interlocked.Increment(ref _count)}"))).Value;

    private sealed class Provider : ExtensionIdProvider<SharedHighWaterMarkStores>
    {
        public override SharedHighWaterMarkStores CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
