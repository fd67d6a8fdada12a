namespace Akka.Smr;

/// <summary>
/// The settings of the lease that lets a promotion proceed without the operator's confirmation, <c>akka.smr.site.lease</c>.
/// </summary>
public sealed record SiteLeaseSettings
{
    /// <summary>The nodes of the third site, which run the lease's group. If empty, there is no lease.</summary>
    public IReadOnlyList<MemberAddress> Members { get; init; } = [];

    /// <summary>The name of that group.</summary>
    public string Group { get; init; } = "site-lease";

    /// <summary>The time that a promotion waits for the old primary's lease to end.</summary>
    public TimeSpan Duration { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The most that two nodes' clocks drift apart within <see cref="Duration"/>. The primary's lease is this much shorter.
    /// </summary>
    internal TimeSpan MaxDrift { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>True if the primary serves only under the lease.</summary>
    public bool IsEnabled => Members.Count > 0;
}
