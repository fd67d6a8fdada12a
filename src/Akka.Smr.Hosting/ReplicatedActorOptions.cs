using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Hosting.Startup;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Hosting;

/// <summary>
/// The options of a replicated actor. A null option keeps the value from HOCON: <c>akka.smr.groups.NAME</c>, falling back to
/// <c>akka.smr.group</c>, which has many more settings.
/// </summary>
public sealed class ReplicatedActorOptions : ReplicatedActorProxyOptions
{
    /// <summary>
    /// The folder in which the embedded journal and snapshot store keep this node's data. It is created if missing. It must be on a
    /// persistent disk and used by this node only, but several replicated actors may share it. Null uses the journal named by
    /// <see cref="JournalPluginId"/> or <c>akka.persistence.journal.plugin</c>.
    /// </summary>
    public string? DataFolder { get; set; }

    /// <summary>
    /// This node's member name. It must never change, even if the address does. Null uses the name that
    /// <see cref="ReplicatedActorProxyOptions.Members"/> gives to the node's address.
    /// </summary>
    public string? NodeName { get; set; }

    /// <summary>
    /// Lets nodes without lasting names or disks come and go. <see cref="ReplicatedActorProxyOptions.BootstrapExpect"/> is then the number
    /// of members. It needs a journal on PostgreSQL, or <see cref="DataFolder"/> and
    /// <see cref="ReplicatedActorProxyOptions.BackupDirectory"/>.
    /// </summary>
    public bool? FollowCluster { get; set; }

    /// <summary>
    /// Determines what a node with empty storage does: bootstrap the group with the other members, or wait to be added by
    /// <c>SmrClient.AddMember</c>.
    /// </summary>
    public BootstrapMode? Bootstrap { get; set; }

    /// <summary>
    /// The backup file from which the group is bootstrapped if the storage of its nodes is empty. It is ignored once the group exists.
    /// </summary>
    public string? RestoreFrom { get; set; }

    /// <summary>The time to restore from the archive that <see cref="RestoreFrom"/> names: <c>restore-at</c>.</summary>
    public DateTimeOffset? RestoreAtTime { get; set; }

    /// <summary>
    /// The zone to which leadership moves while a member there is healthy. Use the same value on all members, and give each node its zone
    /// with <see cref="AkkaSmrHostingExtensions.WithSmrZone"/>. With <c>auto</c>, it is the zone that sends most commands.
    /// </summary>
    public string? LeaderZone { get; set; }

    /// <inheritdoc cref="GroupSettings.CommitQuorum"/>
    public int? CommitQuorum { get; set; }

    /// <inheritdoc cref="GroupSettings.ComputeThreads"/>
    public int? ComputeThreads { get; set; }

    /// <summary>The journal plugin, instead of <see cref="DataFolder"/>, as in <c>akka.persistence.journal.sql</c>.</summary>
    public string? JournalPluginId { get; set; }

    /// <summary>The snapshot store plugin, instead of <see cref="DataFolder"/>, as in <c>akka.persistence.snapshot-store.sql</c>.</summary>
    public string? SnapshotPluginId { get; set; }

    /// <summary>For tests: keeps all data in memory. The data is lost if a majority restarts at the same time.</summary>
    public bool InMemory { get; set; }

    internal HostedEffects Effects { get; } = new();

    /// <summary>
    /// Adds the handler of a type of effect. Each attempt gets its own scope of the service provider, which supplies the handler's
    /// constructor parameters. The handler need not be registered.
    /// </summary>
    /// <typeparam name="TEffect">The type of the effects, or a base type.</typeparam>
    /// <typeparam name="THandler">The handler.</typeparam>
    /// <param name="limits">Sets the limits of this type; null for those in the settings' section <c>effects</c>.</param>
    /// <returns>These options.</returns>
    public ReplicatedActorOptions WithEffect<TEffect, THandler>(Action<EffectLimits>? limits = null)
        where THandler : class, IEffectHandler<TEffect>
    {
        Effects.Add<TEffect, THandler>(limits);
        return this;
    }

    /// <summary>
    /// Sets the actor that executes the effects without a handler. It receives an <see cref="EffectCall"/> and replies to the sender with a
    /// command for the state machine. Each attempt gets its own actor, on the leader, and its own scope of the service provider, which
    /// supplies the actor's constructor parameters.
    /// </summary>
    /// <typeparam name="TActor">An ordinary actor.</typeparam>
    /// <returns>These options.</returns>
    public ReplicatedActorOptions WithEffects<TActor>()
        where TActor : ActorBase
    {
        Effects.SetActor<TActor>();
        return this;
    }

    /// <summary>As <see cref="WithEffects{TActor}"/>, with the given Props.</summary>
    /// <param name="actorProps">Creates the actor.</param>
    /// <returns>These options.</returns>
    public ReplicatedActorOptions WithEffects(Props actorProps)
    {
        ArgumentNullException.ThrowIfNull(actorProps);
        Effects.SetActor(actorProps);
        return this;
    }

    internal override Config ToConfig(string groupName)
    {
        var config = base.ToConfig(groupName);
        if (DataFolder is null)
            return config;

        // The folder is a setting of the group's plugin instances, so that two groups may have different folders.
        var instance = $"akka.persistence.smr.\"{groupName.Replace('.', '~')}\"";
        var journal = new HoconSection($"{instance}.journal");
        journal.Add("folder", DataFolder);
        var snapshots = new HoconSection($"{instance}.snapshot-store");
        snapshots.Add("folder", DataFolder);
        return config.WithFallback(journal.ToConfig()).WithFallback(snapshots.ToConfig());
    }

    private protected override void WriteTo(HoconSection section)
    {
        base.WriteTo(section);
        section.Add("follow-cluster", FollowCluster);
        section.Add("bootstrap", Bootstrap);
        section.Add("restore-from", RestoreFrom);
        section.Add("restore-at", RestoreAtTime);
        section.Add("leader-zone", LeaderZone);
        section.Add("commit-quorum", CommitQuorum);
        section.Add("compute-threads", ComputeThreads);
        var (journal, snapshots) = (InMemory, DataFolder) switch
        {
            (true, _) => ("akka.persistence.journal.inmem", "akka.persistence.snapshot-store.inmem"),
            (_, not null) => ("akka.persistence.journal.log", "akka.persistence.snapshot-store.files"),
            _ => ((string?)null, (string?)null),
        };
        section.Add("journal-plugin-id", JournalPluginId ?? journal);
        section.Add("snapshot-plugin-id", SnapshotPluginId ?? snapshots);
        section.Add("allow-volatile-journal", InMemory ? true : null);
    }
}
