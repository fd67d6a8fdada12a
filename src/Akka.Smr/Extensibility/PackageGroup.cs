using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime;
using Akka.Smr.StateMachines.Schema;

namespace Akka.Smr.Extensibility;

/// <summary>
/// A group whose state machine a package supplies, such as a journal. It starts from <c>akka.smr.groups.NAME</c> and the options of
/// Akka.Hosting, as a replica on a member and as a proxy elsewhere. It is then one of <see cref="Smr.Groups"/>, and so appears in the tool,
/// the dashboard and the node's backups.
/// </summary>
[ExtensionApi]
internal sealed class PackageGroup
{
    private readonly Smr _smr;
    private readonly SiteContext _sites;

    /// <summary>Reads the group's settings. Throws a <see cref="ConfigurationException"/> that names the key.</summary>
    /// <param name="system">The actor system.</param>
    /// <param name="name">The group's name.</param>
    /// <param name="withDefaults">Applies the package's own defaults to the configured settings.</param>
    public PackageGroup(ExtendedActorSystem system, string name, Func<GroupSettings, GroupSettings> withDefaults)
    {
        (_smr, _sites) = (Smr.Get(system), SiteContext.Of(system));

        // Singletons and sharded entities stop after their node has begun to leave, and use the group until then.
        Settings = withDefaults(GroupSettings.Create(name, system.Settings.Config) with { AnswersWhileLeaving = true });
    }

    public GroupSettings Settings { get; }

    /// <summary>The maximum size of a command or a reply.</summary>
    public int MaxMessageBytes => NodeSettingsResolver.Complete(_smr.System, Settings, hostsReplica: false).MaxCommandBytes;

    /// <summary>The role of this node's site for the group.</summary>
    public SiteView Site => _sites.ViewFor(Settings.Name);

    /// <summary>The client of the started group.</summary>
    public SmrClient Client => _smr.Client(Settings.Name);

    /// <summary>
    /// Decides from the settings alone whether this node is a member. The cluster may still be starting, and may even be waiting for this
    /// result if a split brain resolver needs a lease.
    /// </summary>
    public static bool IsMember(ExtendedActorSystem system, GroupSettings group)
    {
        // A node without remoting forms a single-member group.
        if (system.Provider.DefaultAddress.Host is null || group.Bootstrap == BootstrapMode.Join)
            return true;
        if (group.BootstrapExpect > 0)
            return group.Role.Length == 0 || system.Settings.Config.GetStringList("akka.cluster.roles", []).Contains(group.Role);

        // Without a list, the node gets the error that lists all ways to name members.
        return group.Members.Count == 0 || NodeSettingsResolver.Complete(system, group, hostsReplica: true).OwnEntry is not null;
    }

    /// <summary>
    /// Lowers a group's <c>raft.commit-news-delay</c> to a limit, unless the group's own section sets it. A
    /// <c>raft.spare-follower-delay</c> of <c>auto</c> adapts to that.
    /// </summary>
    public static GroupSettings LimitCommitNewsDelay(ActorSystem system, GroupSettings group, TimeSpan limit)
    {
        var config = system.Settings.Config;
        var own = $"akka.smr.groups.\"{group.Name}\".raft";
        if (group.Raft.CommitNewsDelay <= limit || config.HasPath($"{own}.commit-news-delay"))
            return group;
        var section = config.HasPath($"{own}.spare-follower-delay") ? own : "akka.smr.group.raft";
        var spareDelay = new SettingsReader(config.GetConfig(section), section).TimeOrAuto("spare-follower-delay")
            ?? RaftDefaults.SpareFollowerDelay(limit);
        return group with { Raft = group.Raft with { CommitNewsDelay = limit, SpareFollowerDelay = spareDelay } };
    }

    /// <summary>Starts the group without waiting for its members. Returns true if this node runs a replica.</summary>
    /// <param name="stateMachine">Creates the state machine.</param>
    /// <param name="options">The key of the group's options in <see cref="HostedGroups"/>.</param>
    /// <param name="hasReplica">The user's choice; null for a replica on members only.</param>
    public bool Start(Props stateMachine, (string Kind, string Name) options, bool? hasReplica = null)
    {
        var prepare = HostedGroups.Of(_smr.System).Preparations.GetValueOrDefault(options);
        var (settings, choiceOfHost) = prepare?.Invoke(_smr.System, Settings) ?? (Settings, null);
        var isMember = hasReplica ?? choiceOfHost ?? IsMember(_smr.System, settings);
        NewGroupCheck.Of(_smr.System).Declare(settings.Name, code: null);
        if (isMember)
            _smr.Start(settings, stateMachine);
        else
            _smr.StartProxy(settings);
        return isMember;
    }
}
