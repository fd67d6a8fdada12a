using Akka.Configuration;
using Akka.Hosting;
using Akka.Smr.Hosting;
using Akka.Smr.Hosting.Startup;
using Akka.Smr.Persistence.Clients;
using Akka.Smr.Persistence.Model;

namespace Akka.Smr.Persistence.Hosting;

/// <summary>Akka.Hosting extensions for the replicated journal.</summary>
public static class ReplicatedJournalHostingExtensions
{
    /// <summary>
    /// Gives this node's persistent actors a replicated journal and snapshot store, and its queries a <see cref="SmrReadJournal"/>. Make
    /// the same call on all nodes: a node whose address is not among the members starts only a proxy.
    /// </summary>
    /// <param name="builder">The builder.</param>
    /// <param name="configure">Sets the options. Values in HOCON under <c>akka.smr.groups.journal</c> need not be repeated.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithReplicatedJournal(
        this AkkaConfigurationBuilder builder, Action<ReplicatedJournalOptions>? configure = null) =>
        builder.WithReplicatedJournal(JournalPluginIds.DefaultName, configure);

    /// <summary>Adds a replicated journal with its own name. <see cref="JournalPluginIds.Of"/> returns the ids of its plugins.</summary>
    /// <param name="builder">The builder.</param>
    /// <param name="name">The name of the journal and of its group: up to 64 letters, digits, '-', '_' and '.'.</param>
    /// <param name="configure">Sets the options. Values in HOCON under <c>akka.smr.groups.NAME</c> need not be repeated.</param>
    /// <returns>The same builder.</returns>
    /// <exception cref="InvalidOperationException">The builder already has a journal with this name.</exception>
    public static AkkaConfigurationBuilder WithReplicatedJournal(
        this AkkaConfigurationBuilder builder, string name, Action<ReplicatedJournalOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var ids = JournalPluginIds.Of(name);
        var options = new ReplicatedJournalOptions();
        configure?.Invoke(options);
        var journals = builder.AddPackageGroup(JournalGroups.Kind, name, options.ToGroupOptions());
        if (options.IsDefault is null && name == JournalPluginIds.DefaultName)
            builder.AddSetup(new ImplicitDefault(ids, ConfigOf(builder), () => ConfigOf(builder)));
        var persistence = new HoconSection("akka");
        persistence.Add("smr.persistence.journals", journals);
        if (options.IsDefault ?? name == JournalPluginIds.DefaultName)
        {
            persistence.Add("persistence.journal.plugin", ids.Journal);
            persistence.Add("persistence.snapshot-store.plugin", ids.SnapshotStore);
        }

        return builder.AddHocon(persistence.ToConfig().WithFallback(options.AdaptersOf(ids.Journal)), HoconAddMode.Prepend)
            .AddHocon(ids.Sections, HoconAddMode.Append)
            .StartActors((system, _) => Task.Run(() => JournalGroups.Of(system).Client(name)));
    }

    private static Config ConfigOf(AkkaConfigurationBuilder builder) => builder.Configuration.GetOrElse(Config.Empty);
}
