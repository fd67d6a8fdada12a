namespace Akka.Smr.Replicas.Lifecycle;

/// <summary>The next step of a starting replica.</summary>
internal enum StartupStep
{
    /// <summary>Do not start. The replica reports a fault, and reads its storage again later.</summary>
    Refuse,

    /// <summary>Get <see cref="StorageFacts.RegionData"/>.</summary>
    ProbeRegionData,

    /// <summary>Get <see cref="StorageFacts.StoredRole"/> from the group's own storage.</summary>
    ProbeStoredRole,

    /// <summary>Get <see cref="StorageFacts.Owners"/>.</summary>
    ProbeOwners,

    /// <summary>Like <see cref="Join"/>, but also get <see cref="StorageFacts.IsConfirmedNew"/>.</summary>
    ProbeMembers,

    /// <summary>Wait until the site actor has read its state, and has removed a local group from its inventory.</summary>
    WaitForRole,

    /// <summary>Like <see cref="Join"/>, but also ask the site for its permission to bootstrap.</summary>
    WaitForSite,

    /// <summary>Like <see cref="Join"/>, until all nodes of the cluster have denied that the group has existed.</summary>
    WaitForCluster,

    /// <summary>Like <see cref="Join"/>, but report a fault if the group is not found. It has existed, and would return empty.</summary>
    WaitForMembers,

    /// <summary>Run on the stored data.</summary>
    Run,

    /// <summary>Start an empty log whose order an external protocol decides.</summary>
    RunExternal,

    /// <summary>Learn the group's id from the primary site.</summary>
    Follow,

    /// <summary>Look for the group, and take no part in a bootstrap.</summary>
    Join,

    /// <summary>Look for the group, and bootstrap it if all expected members agree.</summary>
    Bootstrap,
}

/// <summary>The result of <see cref="StartupRules"/>.</summary>
/// <param name="Step">The next step.</param>
/// <param name="Reason">The cause and the remedy of a refusal, or of a wait for the site or the members; otherwise null.</param>
internal sealed record StartupVerdict(StartupStep Step, string? Reason = null);
