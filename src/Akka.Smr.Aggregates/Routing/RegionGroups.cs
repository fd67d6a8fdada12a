using Akka.Actor;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Clients;

namespace Akka.Smr.Aggregates.Routing;

/// <summary>Provides the names, settings and proxies of a region's groups on this node. Thread-safe.</summary>
internal sealed class RegionGroups(Smr smr, RegionSettings settings)
{
    private const int PreferredLeaderPriority = 1;

    public RegionSettings Settings => settings;

    /// <summary>Returns the name of a group.</summary>
    public string NameOf(int number) => NameOf(settings.Name, number);

    /// <summary>Returns the name of a group of any region.</summary>
    public static string NameOf(string region, int number) => $"{region}.{number}";

    /// <summary>Returns a group's proxy, creating it if necessary with the given initial contact addresses.</summary>
    public IActorRef Proxy(int number, IReadOnlyList<string> addresses) => smr.StartProxy(Of(number) with
    {
        Members = [.. addresses.Take(Raft.Membership.Configuration.MaxVoters).Select(
            static (address, index) => new MemberAddress($"{index + 1}", address))],
    });

    /// <summary>Returns a group's proxy after updating its member addresses.</summary>
    public IActorRef Connect(int number, IReadOnlyList<string> addresses)
    {
        var group = Proxy(number, addresses);
        group.UpdateMembers(addresses);
        return group;
    }

    /// <summary>Returns a group's client after updating its member addresses from a plan.</summary>
    public SmrClient ClientOf(int number, RegionPlan plan)
    {
        Connect(number, plan.AddressesOf(number));
        return smr.Client(NameOf(number));
    }

    /// <summary>
    /// Returns the settings of a local replica. The members of a group that has never moved bootstrap it together, and the preferred leader
    /// campaigns first. Any other replica waits to be added. The bootstrap mode has no effect on storage that already has data.
    /// </summary>
    public GroupSettings ForReplica(RegionGroup group, RegionPlan plan)
    {
        // This node's address may have changed without the plan knowing it yet.
        var own = smr.System.Provider.DefaultAddress.ToString();
        var members = group.Members.Select(plan.Find).OfType<RegionNode>()
            .Select(
                (node, index) =>
                    new MemberAddress(node.Name, node.Name == settings.NodeName
                        ? own
                        : node.Address)
                    { Priority = index == 0 && group.Number > 0 ? PreferredLeaderPriority : 0 });
        return Of(group.Number) with
        {
            Members = [.. members],
            WantsDecisions = group.Number > 0 && plan.ReplicatesDecisions,
            Bootstrap = group.HasMoved || !group.Members.Contains(settings.NodeName) ? BootstrapMode.Join : BootstrapMode.New,
        };
    }

    /// <summary>Returns the settings with which the nodes of a new region bootstrap or contact the coordinator group.</summary>
    public GroupSettings ForCoordinator() =>
        Of(0) with
        {
            Members = settings.CoordinatorMembers,
            BootstrapExpect = settings.Members.Count > 0 ? 0 : settings.CoordinatorCount,
            Role = settings.Role
        };

    private GroupSettings Of(int number) => number > 0
        ? settings.Group with { Name = NameOf(number), IsShard = true, Backup = Unscheduled, Feed = ShardFeed }
        : settings.Group with
        {
            Backup = Unscheduled,
            Name = NameOf(0),
            Raft = settings.Group.Raft with { SleepAfter = TimeSpan.Zero },
            Effects = MoveOptions,
            StateMachineVersionLimit = 0
        };

    private FeedOptions ShardFeed => settings.Group.Feed with { IsArchived = settings.History.Length > 0 };

    /// <summary>The backup schedule applies to the region as a whole, and not to each of its groups.</summary>
    private BackupSettings Unscheduled => settings.Group.Backup with { Directory = "" };

    /// <summary>The effect options for moves. A new member may take long to catch up, and a failed move is retried later.</summary>
    private static EffectOptions MoveOptions =>
        new()
        {
            MaxConcurrent = 128,
            MaxAttempts = 10,
            AttemptTimeout = TimeSpan.FromMinutes(2),
            RetryInterval = TimeSpan.FromSeconds(1),
            MaxRetryInterval = TimeSpan.FromSeconds(30)
        };
}
