using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Aggregates.Regions.Purging;
using Akka.Smr.Extensibility;
using Akka.Smr.Model.Settings;
using Akka.Smr.Runtime;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Store;

namespace Akka.Smr.Topics.Clients;

/// <summary>Starts each group of topics on first use, as a replica on a member and as a proxy elsewhere.</summary>
internal sealed class TopicGroups : IExtension
{
    /// <summary>The kind under which Akka.Hosting registers the options of these groups.</summary>
    public const string Kind = "group of topics";

    private readonly ExtendedActorSystem _system;
    private readonly ConcurrentDictionary<string, Lazy<TopicsGateway>> _gateways = new(StringComparer.Ordinal);

    private TopicGroups(ExtendedActorSystem system)
    {
        _system = system;
        system.Settings.InjectTopLevelFallback(TopicsSettings.Reference);
        Settings = TopicsSettings.Create(system.Settings.Config);
        TopicsSettings.Section.LogWarnings(system);
    }

    public TopicsSettings Settings { get; }

    public static TopicGroups Of(ActorSystem system) => PerSystem.Get(system, static system => new TopicGroups(system));

    /// <summary>Returns the gateway of a group of topics that has started on this node; null for any other name.</summary>
    public static TopicsGateway? FindStarted(ActorSystem system, string name) =>
        system.HasExtension<TopicGroups>() ? Of(system)._gateways.GetValueOrDefault(name)?.Value : null;

    /// <summary>Returns the gateway of a group. The first call starts the group.</summary>
    public TopicsGateway Gateway(string name) => _gateways.GetOrAdd(name, key => new Lazy<TopicsGateway>(() => Start(key))).Value;

    private TopicsGateway Start(string name)
    {
        var group = new PackageGroup(_system, name, static settings => settings with
        {
            JournalPluginId = settings.JournalPluginId.Length > 0 ? settings.JournalPluginId : "akka.persistence.journal.log",
            SnapshotPluginId = settings.SnapshotPluginId.Length > 0 ? settings.SnapshotPluginId : "akka.persistence.snapshot-store.files",
        });
        if (group.MaxMessageBytes < Limits.MessageBytes)
        {
            throw new ConfigurationException(
                $"The topics of \"{name}\" need messages of {Limits.MessageBytes} bytes, but the limit is {group.MaxMessageBytes}. "
                + $"Raise {FrameBudget.Key} or akka.smr.groups.{name}.max-command-bytes.");
        }

        var isMember = group.Start(Props.Create<TopicsMachine>(), (Kind, name));
        var gateway = new TopicsGateway(_system, group, Settings);
        DerivedTopics.Of(_system).Register(name, gateway.DerivedFrom);
        if (isMember)
            TopicMetrics.Report(gateway);
        return gateway;
    }
}
