using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Sites.Core;

/// <summary>Everything that a step reads besides its input: the clocks, and the reports of the node's replicas and lease.</summary>
/// <param name="Now">The monotonic clock.</param>
/// <param name="UtcNow">The wall clock.</param>
internal sealed record NodeFacts(TimeSpan Now, DateTimeOffset UtcNow)
{
    /// <inheritdoc cref="SiteContext.Local" />
    public LocalReports Local { get; init; } = LocalReports.None;

    /// <inheritdoc cref="SiteContext.Outdated" />
    public IReadOnlyList<string> Outdated { get; init; } = [];

    /// <inheritdoc cref="SiteLease.Mark" />
    public ThirdSiteMark? Mark { get; init; }

    /// <inheritdoc cref="SiteLease.RetiredVersion" />
    public long RetiredVersion { get; init; }

    /// <summary>The terms whose third site this node uses; null if it uses none.</summary>
    public SiteTerms? ThirdSiteTerms { get; init; }

    /// <summary>False while a group's storage lacks a durable copy of the role.</summary>
    public bool AreRolesBinding { get; init; } = true;
}

/// <summary>The constant description of a node.</summary>
/// <param name="Settings">The settings of the sites.</param>
/// <param name="Name">The node's name.</param>
/// <param name="Address">The node's address.</param>
/// <param name="Level">The feature level that it announces.</param>
/// <param name="Store">The id of the snapshot store that has its role.</param>
internal sealed record NodeSetup(SiteSettings Settings, string Name, string Address, int Level, string Store);
