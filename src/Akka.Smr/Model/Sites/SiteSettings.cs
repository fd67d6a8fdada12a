namespace Akka.Smr;

/// <summary>The settings of a deployment with a primary and a standby site, <c>akka.smr.site</c>.</summary>
public sealed record SiteSettings
{
    /// <summary>The name of this node's site. If empty, the deployment has no standby.</summary>
    public string Name { get; init; } = "";

    /// <summary>The site that is the primary until the first switch-over or promotion.</summary>
    public string InitialPrimary { get; init; } = "";

    /// <summary>Lets a primary with empty storage bootstrap groups while the other site does not answer.</summary>
    public bool BootstrapAlone { get; init; }

    /// <summary>The nodes of this node's site.</summary>
    public IReadOnlyList<MemberAddress> Nodes { get; init; } = [];

    /// <summary>The name of the other site.</summary>
    public string OtherName { get; init; } = "";

    /// <summary>The nodes of the other site.</summary>
    public IReadOnlyList<MemberAddress> OtherNodes { get; init; } = [];

    /// <summary>The groups and regions that each site runs for itself. The standby does not follow them.</summary>
    public IReadOnlyList<string> LocalGroups { get; init; } = [];

    /// <summary>The snapshot store in which the node keeps its site's role. If empty, that of <c>akka.smr.group</c>.</summary>
    public string SnapshotPluginId { get; init; } = "";

    /// <summary>The time between two consistent cuts, while the primary takes commands.</summary>
    public TimeSpan CutInterval { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>The longest time for which a leader holds back commands for one cut.</summary>
    internal TimeSpan MaxPause { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>The interval at which the nodes of both sites exchange their roles, and an idle replica renews its request.</summary>
    internal TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>The time after which a node that does not answer counts as down.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>The maximum size of the entries that one replica has in flight, before compression.</summary>
    internal int WindowBytes { get; init; } = 2 << 20;

    /// <summary>The time for which the primary keeps entries for a standby that has stopped asking for them.</summary>
    internal TimeSpan RetainFor { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The settings of the optional lease at a third site.</summary>
    public SiteLeaseSettings Lease { get; init; } = new();

    /// <summary>True if the deployment has two sites.</summary>
    public bool IsEnabled => Name.Length > 0;

    /// <summary>Lets a node without sites run its groups whatever role it has stored.</summary>
    internal bool IgnoresStoredRole { get; init; }
}
