using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Topics.Clients;
using Akka.Smr.Topics.Model;

namespace Akka.Smr.Topics;

/// <summary>
/// The extension that starts the groups of topics which <c>akka.smr.topics.groups</c> lists. A member must load it with its actor system,
/// so that its replica runs even if nothing on the node uses the topics. Thread-safe.
/// </summary>
public sealed class ReplicatedTopics : IExtension
{
    /// <summary>The name of the group of topics, unless the application chooses another.</summary>
    public const string DefaultName = "topics";

    private readonly TopicGroups _groups;
    private readonly ConcurrentDictionary<string, TopicsClient> _clients = new(StringComparer.Ordinal);

    internal ReplicatedTopics(ExtendedActorSystem system)
    {
        _groups = TopicGroups.Of(system);
        foreach (var name in _groups.Settings.Groups)
            _groups.Gateway(name);
    }

    /// <summary>The defaults of all settings. The extension adds them to the configuration of its actor system.</summary>
    public static Config DefaultConfig => TopicsSettings.Reference;

    /// <summary>Returns the extension of an actor system. The first call starts the groups. It does not wait for other nodes.</summary>
    /// <exception cref="ConfigurationException">A setting is invalid. The message names the key.</exception>
    public static ReplicatedTopics Get(ActorSystem system) => system.WithExtension<ReplicatedTopics, ReplicatedTopicsProvider>();

    /// <summary>Returns the client of a group of topics. The group is started if it is not running on this node.</summary>
    public TopicsClient Client(string name = DefaultName) => _clients.GetOrAdd(name, key => new TopicsClient(_groups.Gateway(key)));
}
