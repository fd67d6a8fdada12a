using System.Globalization;

namespace Akka.Smr.Product.Simulation.Plans;

/// <summary>The nodes at the start of a run. As text: <c>3</c>, <c>5+witness+zones</c> or <c>3+1+lease</c>.</summary>
/// <param name="East">The number of servers at the primary.</param>
/// <param name="West">The number of servers at the standby.</param>
/// <param name="HasLease">True if there is a third site.</param>
/// <param name="HasWitness">True if the third server of each site is a witness in all groups outside regions.</param>
/// <param name="HasZones">True if each site has three zones.</param>
internal sealed record Layout(int East, int West = 0, bool HasLease = false, bool HasWitness = false, bool HasZones = false)
{
    private static readonly string[] Options =
        ["lease", "witness", "zones", "quorum", "replies", "auto", "held", "folders", "slots", "failover"];

    private static readonly Layout[] TwoSites = [new(1, 1), new(1, 1), new(1, 3), new(3, 1), new(3, 1), new(3, 1), new(3, 3), new(4, 3)];

    /// <summary>True if the groups outside regions have a commit quorum of two.</summary>
    public bool HasCommitQuorum { get; init; }

    public bool HasFollowerReplies { get; init; }

    /// <summary>True if the leaders of groups outside regions follow the callers. It needs zones.</summary>
    public bool HasAutoZone { get; init; }

    /// <summary>True if all nodes start with a hold on the level of the previous release.</summary>
    public bool IsHeld { get; init; }

    /// <summary>The mechanism with which the members follow an Akka.Cluster. <see cref="East"/> is then their number.</summary>
    public FollowMode Follows { get; init; }

    /// <summary>True if the database of the slots has a standby.</summary>
    public bool HasDatabaseStandby { get; init; }

    public bool IsInCluster => Follows != FollowMode.None;

    /// <summary>True if each site prefers one zone for its leaders. An orchestrator may leave that zone without a node.</summary>
    public bool HasLeaderZone => HasZones && !IsInCluster;

    public bool HasStandby => West > 0;

    public static Layout Draw(SeededRandom random)
    {
        var layout = random.Chance(0.7)
            ? new Layout(random.Pick([3, 3, 3, 3, 3, 3, 3, 4, 4, 5]))
            : random.Pick(TwoSites) with { HasLease = random.Chance(0.5) };
        return layout is { East: < 3, West: < 3 } ? layout : layout with { HasWitness = random.Chance(0.2), HasZones = random.Chance(0.2) };
    }

    public static Layout Parse(string text)
    {
        var parts = text.Split('+');
        var sizes = parts.Where(static part => !Options.Contains(part))
            .Select(static size => int.Parse(size, CultureInfo.InvariantCulture)).ToList();
        var has = Array.ConvertAll(Options, option => parts.Contains(option));
        return new Layout(sizes[0], sizes.ElementAtOrDefault(1), has[0], has[1], has[2])
        {
            HasCommitQuorum = has[3],
            HasFollowerReplies = has[4],
            HasAutoZone = has[5],
            IsHeld = has[6],
            Follows = has[7] ? FollowMode.Moves : has[8] ? FollowMode.Slots : FollowMode.None,
            HasDatabaseStandby = has[9],
        };
    }

    /// <summary>Draws the options of the protocol, which no action depends on.</summary>
    public Layout WithProtocolOptions(SeededRandom random) => this with
    {
        HasCommitQuorum = random.Chance(0.5) && East > 3 && !HasWitness,
        HasFollowerReplies = random.Chance(0.25),
        HasAutoZone = random.Chance(0.4) && HasZones,
    };

    public override string ToString() =>
        $"{East}{(HasStandby ? $"+{West}" : "")}{(HasLease ? "+lease" : "")}{(HasWitness ? "+witness" : "")}{(HasZones ? "+zones" : "")}"
        + (HasCommitQuorum ? "+quorum" : "") + (HasFollowerReplies ? "+replies" : "") + (HasAutoZone ? "+auto" : "")
        + (IsHeld ? "+held" : "")
        + (Follows == FollowMode.Moves ? "+folders" : "") + (Follows == FollowMode.Slots ? "+slots" : "")
        + (HasDatabaseStandby ? "+failover" : "");
}
