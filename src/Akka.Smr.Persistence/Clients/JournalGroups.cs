using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Smr.Extensibility;
using Akka.Smr.Model.Settings;
using Akka.Smr.Persistence.Model;
using Akka.Smr.Persistence.Store;
using Akka.Smr.Runtime;

namespace Akka.Smr.Persistence.Clients;

/// <summary>Starts each journal's group on first use, as a replica on a member and as a proxy elsewhere.</summary>
internal sealed class JournalGroups : IExtension
{
    /// <summary>The kind under which Akka.Hosting registers the options of journals.</summary>
    public const string Kind = "journal";

    private const string RequestTimeoutKey = "request-timeout";
    private const string MemoryJournal = "akka.persistence.journal.inmem";

    // Longer than a failover, and shorter than Akka.Persistence's recovery-event-timeout.
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(20);

    private readonly ExtendedActorSystem _system;
    private readonly ConcurrentDictionary<string, Lazy<JournalClient>> _clients = new(StringComparer.Ordinal);

    private JournalGroups(ExtendedActorSystem system)
    {
        _system = system;
        system.Settings.InjectTopLevelFallback(JournalSettings.Reference);
        Settings = JournalSettings.Create(system.Settings.Config);
        JournalSettings.Section.LogWarnings(system);
    }

    public JournalSettings Settings { get; }

    /// <summary>The names of the journals that Akka.Hosting or <c>akka.smr.persistence.journals</c> lists.</summary>
    public IEnumerable<string> Names => Settings.Journals.Union(HostedGroups.Of(_system).NamesOf(Kind));

    public static JournalGroups Of(ActorSystem system) => PerSystem.Get(system, static system => new JournalGroups(system));

    /// <summary>Returns the client of a journal that has started on this node; null for any other name.</summary>
    public static JournalClient? FindStarted(ActorSystem system, string name) =>
        system.HasExtension<JournalGroups>() ? Of(system)._clients.GetValueOrDefault(name)?.Value : null;

    /// <summary>Returns true if a journal is listed, or its group has settings.</summary>
    public bool IsConfigured(string name) => Names.Contains(name) || _system.Settings.Config.HasPath($"akka.smr.groups.\"{name}\"");

    /// <summary>Returns the client of a journal. The first call starts its group and declares its plugins.</summary>
    public JournalClient Client(string name) => _clients.GetOrAdd(name, key => new Lazy<JournalClient>(() => Start(key))).Value;

    private JournalClient Start(string name)
    {
        var ids = JournalPluginIds.Of(name);
        if (name != JournalPluginIds.DefaultName)
            _system.Settings.InjectTopLevelFallback(ids.Sections);
        else if (_system.Settings.Setup.Get<ImplicitDefault>() is { HasValue: true } implicitDefault)
            implicitDefault.Value.Check();
        var group = new PackageGroup(_system, name, WithDefaults);
        var messageBytes = group.MaxMessageBytes;
        if (messageBytes < Limits.MessageBytes)
        {
            throw new ConfigurationException(
                $"The journal \"{name}\" needs messages of {Limits.MessageBytes} bytes, but the limit is {messageBytes}. "
                + $"Raise {FrameBudget.Key} or akka.smr.groups.{name}.max-command-bytes.");
        }

        group.Start(Props.Create<JournalMachine>(group.Settings.RestoreFrom.Length > 0), (Kind, name));
        WarnIfDefaultIsInMemory(name, ids);
        return new JournalClient(_system, group, Settings);
    }

    private void WarnIfDefaultIsInMemory(string name, JournalPluginIds ids)
    {
        var config = _system.Settings.Config;
        if (config.GetString(ImplicitDefault.JournalKey, MemoryJournal) != MemoryJournal || IsHistory(config, name))
            return;
        _system.Log.Warning(
            "The replicated journal \"{0}\" is not the default journal. Persistent actors that name no plugin use Akka's in-memory "
            + "journal, and lose their events when the process ends. To make it the default, set IsDefault = true in "
            + "WithReplicatedJournal, or set akka.persistence.journal.plugin = \"{1}\" and snapshot-store.plugin = \"{2}\".",
            name, ids.Journal, ids.SnapshotStore);
    }

    private static bool IsHistory(Config config, string name) => config.GetString("akka.smr.region.history", "") == name
        || (config.HasPath("akka.smr.regions") && config.GetConfig("akka.smr.regions").AsEnumerable()
            .Any(region => config.GetString($"akka.smr.regions.\"{region.Key}\".history", "") == name));

    private GroupSettings WithDefaults(GroupSettings group)
    {
        var hasTimeout = _system.Settings.Config.HasPath($"akka.smr.groups.\"{group.Name}\".{RequestTimeoutKey}")
            || group.RequestTimeout != SmrSettings.Reference.GetTimeSpan($"akka.smr.group.{RequestTimeoutKey}");
        return group with
        {
            RequestTimeout = hasTimeout ? group.RequestTimeout : RequestTimeout,
            JournalPluginId = group.JournalPluginId.Length > 0 ? group.JournalPluginId : "akka.persistence.journal.log",
            SnapshotPluginId = group.SnapshotPluginId.Length > 0 ? group.SnapshotPluginId : "akka.persistence.snapshot-store.files",
        };
    }
}
