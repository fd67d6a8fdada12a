using Akka.Actor;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Clients;

namespace Akka.Smr.Aggregates.Routing;

/// <summary>The groups of a region as this node sees them: what they are called, their settings, and their refs. Any thread may ask.</summary>
internal sealed class RegionGroups(Smr smr, RegionSettings settings)
{
    private const int LeadersPriority = 1;

    public RegionSettings Settings => settings;

    /// <summary>What a group is called.</summary>
    public string NameOf(int number) => NameOf(settings.Name, number);

    /// <summary>What a group of any region is called.</summary>
    public static string NameOf(string region, int number) => $"{region}.{number}";

    /// <summary>The ref of a group; made, if need be, with the addresses where it is asked first.</summary>
    public IActorRef Proxy(int number, IReadOnlyList<string> addresses) => smr.StartProxy(Of(number) with
    {
        Members = [.. addresses.Take(Raft.Membership.Configuration.MaxVoters).Select(static (address, place) => new MemberAddress($"{place + 1}", address))],
    });

    /// <summary>The ref of a group, which is told where its members are now.</summary>
    public IActorRef Meet(int number, IReadOnlyList<string> addresses)
    {
        var group = Proxy(number, addresses);
        group.UpdateMembers(addresses);
        return group;
    }

    /// <summary>
    /// The settings of a replica here. The members of a group that has never moved found it together, and whoever is to lead stands for election first;
    /// all others wait until they are added. On a disk that has been used it makes no difference.
    /// </summary>
    public GroupSettings ForReplica(RegionGroup group, RegionPlan plan)
    {
        // This node may have moved, and the plan may not know it yet.
        var own = smr.System.Provider.DefaultAddress.ToString();
        var members = group.Members.Select(plan.Find).OfType<RegionNode>()
            .Select((node, place) => new MemberAddress(node.Name, node.Name == settings.NodeName ? own : node.Address) { Priority = place == 0 && group.Number > 0 ? LeadersPriority : 0 });
        return Of(group.Number) with
        {
            Members = [.. members],
            Bootstrap = group.HasMoved || !group.Members.Contains(settings.NodeName) ? BootstrapMode.Join : BootstrapMode.New,
        };
    }

    /// <summary>The settings with which the nodes of a new region found the group that keeps its plan, or only find it.</summary>
    public GroupSettings ForKeepers() => Of(0) with { Members = settings.Keepers, BootstrapExpect = settings.Members.Count > 0 ? 0 : settings.KeeperCount, Role = settings.Role };

    private GroupSettings Of(int number) => number > 0
        ? settings.Group with { Name = NameOf(number) }
        : settings.Group with { Name = NameOf(0), Raft = settings.Group.Raft with { SleepAfter = TimeSpan.Zero }, Effects = MoveOptions, StateMachineVersionLimit = 0 };

    /// <summary>A member that catches up may take long, and what can't be done now is done later.</summary>
    private static EffectOptions MoveOptions => new() { MaxConcurrent = 128, MaxAttempts = 10, AttemptTimeout = TimeSpan.FromMinutes(2), RetryInterval = TimeSpan.FromSeconds(1), MaxRetryInterval = TimeSpan.FromSeconds(30) };
}
