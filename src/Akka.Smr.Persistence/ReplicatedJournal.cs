using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Persistence.Clients;
using Akka.Smr.Persistence.Model;

namespace Akka.Smr.Persistence;

/// <summary>
/// The extension that starts this node's replicated journals, which <c>akka.smr.persistence.journals</c> lists. A member must load it with
/// its actor system, so that its replica runs even if no actor on the node uses the journal. Thread-safe.
/// </summary>
public sealed class ReplicatedJournal : IExtension
{
    private readonly JournalGroups _groups;

    internal ReplicatedJournal(ExtendedActorSystem system)
    {
        _groups = JournalGroups.Of(system);
        foreach (var name in _groups.Settings.Journals)
            _groups.Client(name);
    }

    /// <summary>The defaults of all settings. The extension adds them to the configuration of its actor system.</summary>
    public static Config DefaultConfig => JournalSettings.Reference;

    /// <summary>Returns the extension of an actor system. The first call starts the journals. It does not wait for other nodes.</summary>
    /// <param name="system">The actor system.</param>
    /// <exception cref="ConfigurationException">A setting is invalid. The message names the key.</exception>
    public static ReplicatedJournal Get(ActorSystem system) => system.WithExtension<ReplicatedJournal, ReplicatedJournalProvider>();

    /// <summary>Returns the client of a journal's group, for its status, membership changes and backups.</summary>
    /// <param name="name">The journal's name. The journal is started if it is not running on this node.</param>
    public SmrClient Client(string name = JournalPluginIds.DefaultName) => _groups.Client(name).Group;
}
