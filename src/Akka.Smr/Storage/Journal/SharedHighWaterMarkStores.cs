using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;

namespace Akka.Smr.Storage.Journal;

/// <summary>
/// The <see cref="SharedHighWaterMarkStore"/> actors of an actor system. Each is created for the first group that needs it, and is never
/// stopped.
/// </summary>
internal sealed class SharedHighWaterMarkStores(ExtendedActorSystem system) : IExtension
{
    private readonly ConcurrentDictionary<string, Lazy<IActorRef>> _actors = new(StringComparer.Ordinal);
    private int _count;

    /// <summary>
    /// Returns the actor for a group's storage; null if the group does not share its storage. It is also null on a database server, where
    /// each mark must follow its record at once: a later save could carry it across a failover that has lost the record.
    /// </summary>
    public static IActorRef? For(ActorSystem system, GroupSettings settings, IActorRef store, string dispatcher) =>
        settings.StorageName.Length > 0 && !JournalTailCheck.AppliesTo(system, settings.JournalPluginId)
            ? Of(system).Find(settings, store, dispatcher)
            : null;

    public static IEnumerable<IActorRef> All(ActorSystem system) => Of(system)._actors
        .ToArray().OrderBy(static actor => actor.Key, StringComparer.Ordinal).Select(static actor => actor.Value.Value);

    private static SharedHighWaterMarkStores Of(ActorSystem system) =>
        PerSystem.Get(system, static system => new SharedHighWaterMarkStores(system));

    private IActorRef Find(GroupSettings settings, IActorRef store, string dispatcher) => _actors.GetOrAdd(
        JournalIds.SharedMarks(settings),
        id => new(() => system.SystemActorOf(
            SharedHighWaterMarkStore
                .Props(id, store, settings.JournalWriteTimeout, settings.Repair ? PreviousMarksReader.Props(settings) : null)
                .OnDispatcher(HighThroughputDispatcher.On(system, dispatcher)),
            $"smr-marks-{Interlocked.Increment(ref _count)}"))).Value;
}
