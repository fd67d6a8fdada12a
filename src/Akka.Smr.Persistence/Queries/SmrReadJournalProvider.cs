using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Query;
using Akka.Smr.Persistence.Clients;
using Akka.Smr.Persistence.Plugins;

namespace Akka.Smr.Persistence.Queries;

/// <summary>Creates the read journal for Akka.Persistence.Query.</summary>
internal sealed class SmrReadJournalProvider(ExtendedActorSystem system, Config section) : IReadJournalProvider
{
    public IReadJournal GetReadJournal()
    {
        var groups = JournalGroups.Of(system);
        var plugin = section.GetString("write-plugin", "");
        var type = plugin.Length > 0 ? system.Settings.Config.GetString($"{plugin}.class", "") : "";
        if (type.Length == 0 || Type.GetType(type) != typeof(SmrJournal))
        {
            throw new ConfigurationException(
                $"The read journal's write-plugin, \"{plugin}\", is not a replicated journal. "
                + $"Set it to one, such as \"{JournalPluginIds.Of(JournalPluginIds.DefaultName).Journal}\".");
        }

        var client = groups.Client(system.Settings.Config.GetString($"{plugin}.name", JournalPluginIds.DefaultName));
        return new SmrReadJournal(client, Akka.Persistence.Persistence.Instance.Apply(system).AdaptersFor(plugin));
    }
}
