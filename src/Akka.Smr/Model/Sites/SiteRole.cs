namespace Akka.Smr;

/// <summary>The role of a site, as one of its nodes knows it.</summary>
public enum SiteRole : byte
{
    /// <summary>No site is configured. The node behaves like a primary without a standby.</summary>
    None = 0,

    /// <summary>The node is reading its stored role, or waits for the other nodes to confirm it.</summary>
    Starting = 1,

    /// <summary>The site takes commands.</summary>
    Primary = 2,

    /// <summary>The site follows the primary. It serves local reads and event streams.</summary>
    Standby = 3,

    /// <summary>A promotion of this site has begun and has not completed.</summary>
    Promoting = 4,

    /// <summary>A switch-over to this site has begun and has not completed.</summary>
    TakingOver = 5,

    /// <summary>A switch-over to the other site has begun and has not completed. Neither site takes commands.</summary>
    HandingOver = 6,

    /// <summary>The other site was promoted. This site keeps its data, and serves nothing until it rejoins as the standby.</summary>
    Halted = 7,
}
