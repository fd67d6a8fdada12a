using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Storage.Journal;

namespace Akka.Smr.Storage.Ownership;

/// <summary>Starts the actors that keep the role of a node's site discoverable from its groups' storage, one for each storage.</summary>
internal sealed class StoredRoles(ExtendedActorSystem system) : IExtension
{
    private readonly ConcurrentDictionary<string, Lazy<IActorRef>> _actors = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, bool> _isBinding = new(StringComparer.Ordinal);
    private int _count;

    /// <summary>False while a group's storage lacks a durable copy that would keep the group from starting without sites.</summary>
    public bool AreBinding => _isBinding.All(static copy => copy.Value);

    public static StoredRoles Of(ActorSystem system) => PerSystem.Get(system, static system => new StoredRoles(system));

    /// <summary>On a node without sites: returns the reader for a group's storage.</summary>
    public IActorRef ReaderFor(GroupSettings settings) => Start(settings, Props.Create(() => new StoredRoleReader(settings)));

    /// <summary>On a node of a site: ensures that a group's storage has the role or a copy of it.</summary>
    public void KeepIn(GroupSettings settings) => Start(settings, Props.Create(() => new StoredRoleCopier(settings)));

    /// <summary>Records the state of one copy for <see cref="AreBinding"/>.</summary>
    public void Record(string id, bool isBinding) => _isBinding[id] = isBinding;

    private IActorRef Start(GroupSettings settings, Props props) => _actors.GetOrAdd(
        JournalIds.SiteRoleCopy(settings),
        _ => new(() => system.SystemActorOf(
            props.OnDispatcher(SmrDispatchers.Replicas), $"smr-stored-role-{Interlocked.Increment(ref _count)}"))).Value;
}
