using Akka.Smr.Sites.Core;

namespace Akka.Smr.Explorers.Sites;

/// <summary>The faults of a slice. Each happens at most once. The clock and the hello do not count for its maximum.</summary>
[Flags]
internal enum SiteFaults
{
    None = 0,

    /// <summary>A request is lost or arrives after its survey has ended, or a report is lost.</summary>
    Loss = 1,

    /// <summary>A node restarts, and loses its calls.</summary>
    Crash = 2,

    /// <summary>A node restarts with empty storage.</summary>
    Wipe = 4,

    /// <summary>The link between the sites fails, and may heal.</summary>
    Partition = 8,

    /// <summary>The clock of the last call's node jumps ahead by an hour.</summary>
    ClockJump = 16,

    /// <summary>One hello spreads a record while the calls run. It is no fault, but multiplies the states like one.</summary>
    Hello = 32,
}

/// <summary>One bounded configuration. East is the primary at first, and its nodes have the lowest numbers.</summary>
/// <param name="Name">The name in <c>StateCounts.txt</c>.</param>
/// <param name="East">The number of nodes of east.</param>
/// <param name="West">The number of nodes of west.</param>
/// <param name="Calls">The operator's calls, with their nodes. Each begins at any time, or never.</param>
internal sealed record SiteSlice(string Name, int East, int West, params (int Node, SiteCommand Command)[] Calls)
{
    public SiteFaults Faults { get; init; }

    /// <summary>The number of faults in one execution.</summary>
    public int MaxFaults { get; init; } = 1;

    public bool HasLease { get; init; }

    /// <summary>True if the calls find a switch-over to west that has stopped after its first step.</summary>
    public bool StartsInterrupted { get; init; }

    /// <summary>True if one node of the standby may store a later cut than the others.</summary>
    public bool HasLaterCut { get; init; }

    /// <summary>True if the first call may be cancelled at any time, and the second begins only after the first has failed.</summary>
    public bool IsRepeated { get; init; }

    public int Count => East + West;
}

/// <summary>The configurations that the explorer exhausts.</summary>
internal static class SiteSlices
{
    public static readonly SiteCommand SwitchOver = new SiteCommand.SwitchOver();

    public static readonly SiteCommand Promote =
        new SiteCommand.Promote(new PromotionOptions { OtherSiteIsStopped = true, AcceptInconsistentCut = true });

    private static readonly SiteCommand PromoteByLease = new SiteCommand.Promote(new PromotionOptions { AcceptInconsistentCut = true });
    private static readonly SiteCommand Rejoin = new SiteCommand.Rejoin(IsConfirmed: true);

    public static IReadOnlyList<SiteSlice> All { get; } =
    [
        new("sites-opposed-switch-overs", 1, 1, (1, SwitchOver), (0, SwitchOver)) { Faults = SiteFaults.Loss },
        new("sites-opposed-with-a-crash", 1, 1, (1, SwitchOver), (0, SwitchOver)) { Faults = SiteFaults.Crash },
        new("sites-opposed-with-a-hello", 1, 1, (1, SwitchOver), (0, SwitchOver)) { Faults = SiteFaults.Hello },
        new("sites-repeated-against-reversed", 1, 1, (1, SwitchOver), (0, SwitchOver))
        {
            StartsInterrupted = true,
            Faults = SiteFaults.Loss,
        },
        new("sites-repeated-with-a-wipe", 1, 1, (1, SwitchOver), (0, SwitchOver)) { StartsInterrupted = true, Faults = SiteFaults.Wipe },
        new("sites-promotion-against-reversal", 1, 1, (1, Promote), (0, SwitchOver))
        {
            StartsInterrupted = true,
            Faults = SiteFaults.Loss | SiteFaults.ClockJump,
        },
        new("sites-rival-promotions", 1, 1, (1, Promote), (0, Promote))
        {
            StartsInterrupted = true,
            Faults = SiteFaults.Partition | SiteFaults.ClockJump,
        },
        new("sites-promotion-and-rejoin", 1, 1, (1, Promote), (0, Rejoin))
        {
            Faults = SiteFaults.Loss | SiteFaults.Crash | SiteFaults.Wipe,
        },
        new("sites-switch-overs-on-one-node", 1, 1, (1, SwitchOver), (1, SwitchOver)),
        new("sites-three-against-one", 3, 1, (3, SwitchOver), (0, SwitchOver)) { StartsInterrupted = true },
        new("sites-repeated-promotion", 1, 3, (1, Promote), (2, Promote))
        {
            IsRepeated = true,
            HasLaterCut = true,
            Faults = SiteFaults.Loss,
        },
        new("sites-lease-against-reversal", 1, 1, (1, PromoteByLease), (0, SwitchOver)) { HasLease = true, StartsInterrupted = true },
        new("sites-lease-of-three", 3, 1, (3, PromoteByLease)) { HasLease = true, Faults = SiteFaults.Crash | SiteFaults.Partition },
    ];

    public static SiteSlice Named(string name) => All.Single(slice => slice.Name == name);
}
