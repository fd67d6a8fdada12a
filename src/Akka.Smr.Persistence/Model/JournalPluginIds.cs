using Akka.Configuration;
using Akka.Smr.Model.Settings;

namespace Akka.Smr.Persistence;

/// <summary>The ids under which Akka.Persistence finds the three plugins of one replicated journal.</summary>
public sealed class JournalPluginIds
{
    internal const string DefaultName = "journal";

    private readonly string _name;

    private JournalPluginIds(string name)
    {
        // A dot would open a section. A tilde is safe because no group name contains one.
        var key = name == DefaultName ? "smr" : $"smr-{name.Replace('.', '~')}";
        _name = name;
        Journal = $"akka.persistence.journal.{key}";
        SnapshotStore = $"akka.persistence.snapshot-store.{key}";
        ReadJournal = $"akka.persistence.query.journal.{key}";
    }

    /// <summary>The id of the journal, for a persistent actor's <c>JournalPluginId</c>.</summary>
    public string Journal { get; }

    /// <summary>The id of the snapshot store, for a persistent actor's <c>SnapshotPluginId</c>.</summary>
    public string SnapshotStore { get; }

    /// <summary>The id of the read journal, for <c>ReadJournalFor</c>.</summary>
    public string ReadJournal { get; }

    /// <summary>The sections of the three plugins.</summary>
    internal Config Sections => ConfigurationFactory.ParseString($$"""
        {{Journal}} { class = "Akka.Smr.Persistence.Plugins.SmrJournal, Akka.Smr.Persistence", name = "{{_name}}" }
        {{SnapshotStore}} { class = "Akka.Smr.Persistence.Plugins.SmrSnapshotStore, Akka.Smr.Persistence", name = "{{_name}}" }
        {{ReadJournal}} {
          class = "Akka.Smr.Persistence.Queries.SmrReadJournalProvider, Akka.Smr.Persistence"
          write-plugin = "{{Journal}}"
        }
        """);

    /// <summary>Returns the ids of a journal. They end with <c>smr</c> for "journal", and with <c>smr-NAME</c> for other names.</summary>
    /// <param name="name">The journal's name, which is also the name of its group.</param>
    /// <exception cref="ConfigurationException">The name is not a valid group name.</exception>
    public static JournalPluginIds Of(string name)
    {
        GroupSettingsValidator.CheckName(name);
        return new JournalPluginIds(name);
    }
}
