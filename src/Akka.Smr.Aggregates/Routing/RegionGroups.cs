using System.Globalization;
using Akka.Actor;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Clients;
using Akka.Smr.Extensibility;
using Akka.Smr.Node.Slots;
using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Aggregates.Routing;

/// <summary>Provides the names, settings and proxies of a region's groups on this node. Thread-safe.</summary>
internal sealed class RegionGroups(Smr smr, RegionSettings settings)
{
    private const int PreferredLeaderPriority = 1;

    // A former address stays excluded in later plans, because an answer from there may arrive late. The oldest are dropped first.
    private const int MaxFormerAddresses = 1024;

    private readonly string _address = smr.System.Provider.DefaultAddress.ToString();
#pragma warning disable RS0030 // Clients create proxies on their own threads, and must not send an older list after a newer one.
    private readonly Lock _exclusions = new();
#pragma warning restore RS0030
    private string[] _former = [];

    // The addresses that a client has taken from its own copy of the plan, before the region actor had one.
    private string[] _unjudged = [];
    private volatile PlannedAddresses _addresses = new(new RegionPlan(), null, settings.Members.Select(static member => member.Address));

    public RegionSettings Settings => settings;

    /// <summary>The time at which this node has started the region, in UTC ticks.</summary>
    public long StartedAt { get; } = smr.System.Scheduler.Now.UtcTicks;

    /// <summary>This node's operations for the region.</summary>
    public RegionApi Node { get; } = new(smr, settings.Name);

    public BackupApi Backups { get; } = new(smr, settings.Name);

    /// <summary>The addresses that this node may use.</summary>
    public PlannedAddresses Addresses => _addresses;

    /// <summary>The role of this node's site for the region.</summary>
    public SiteView Site => Node.Site;

    /// <summary>The reason why this site does not bootstrap the region, with the remedy; null if this node is not waiting.</summary>
    public string? SiteObstacle => Node.SiteObstacleOf(NameOf(0));

    /// <summary>The placement that applies while this site is the standby; null if no other site follows the region.</summary>
    public StandbyPlacement? Standby => field ??= Node.HasStandby ? new StandbyPlacement(settings, Node.SiteSettings, _address) : null;

    /// <summary>Gives the node the name and the storage of a slot. No replica may run.</summary>
    public void UseSlot(SlotGrant grant) => settings = settings with { Group = grant.ApplyTo(settings.Group) };

    /// <summary>Returns the name of a group.</summary>
    public string NameOf(int number) => NameOf(settings.Name, number);

    /// <summary>Returns the name of a group of any region.</summary>
    public static string NameOf(string region, int number) => $"{region}.{number}";

    /// <summary>Returns the number for which <see cref="NameOf(int)"/> gives a name, or null. Another group may own that name.</summary>
    public int? NumberOf(string group) =>
        group.LastIndexOf('.') == settings.Name.Length && group.StartsWith(settings.Name, StringComparison.Ordinal)
        && int.TryParse(group.AsSpan(settings.Name.Length + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        && group == NameOf(number)
            ? number
            : null;

    /// <summary>Returns the addresses of a group's replicas at this site, given those that a plan has for it.</summary>
    public IReadOnlyList<string> AtThisSite(int number, IReadOnlyList<string> addresses) =>
        Standby is { } standby && (Site.HasCopies || addresses.Count == 0 || addresses.Any(standby.IsOfOtherSite))
            ? standby.AddressesOf(number)
            : addresses;

    /// <summary>Returns a group's proxy, creating it if necessary with the given initial contact addresses.</summary>
    public IActorRef Proxy(int number, IReadOnlyList<string> addresses)
    {
        var proxy = smr.StartProxy(Of(number) with
        {
            Members = [.. AtThisSite(number, addresses).Distinct().Take(Raft.Membership.Configuration.MaxVoters).Select(
                static (address, index) => new MemberAddress($"{index + 1}", address))],
        });
        lock (_exclusions)
        {
            if (number > 0 && _addresses.AwaitsPlan)
                _unjudged = [.. _unjudged.Union(addresses.Where(address => !_addresses.MayUse(address)))];
            if (ExcludedFrom(number) is [_, ..] excluded)
                proxy.Exclude(excluded);
        }

        return proxy;
    }

    /// <summary>Returns the address at which a plan has this node, if the node has left it; otherwise null.</summary>
    /// <remarks>A node of the other site may have the same name.</remarks>
    public Address? FormerAddressIn(RegionPlan plan) =>
        plan.Find(settings.NodeName)?.Address is { } planned && planned != _address && Address.TryParse(planned, out var former)
        && former.Host is not null && Node.SiteSettings.OtherNodes.All(node => node.Address != planned)
            ? former
            : null;

    /// <summary>Returns the state machine of group 0.</summary>
    /// <remarks>A new member replays plans from before its node's arrival, which in a clone are those of the source.</remarks>
    public Props CoordinatorProps() => Props.Create<PlacementCoordinator>((RegionPlan plan) => FormerAddressIn(plan) is not null
        || (plan.Version < _addresses.Version && plan.Find(settings.NodeName) is null && !Site.HasCopies));

    /// <summary>
    /// Keeps the region's proxies on this node from the addresses that nodes have left, that the plan withholds, or that are unconfirmed.
    /// In a clone, these are the addresses of its source. The member list is the operator's, so its addresses stay.
    /// </summary>
    public void UpdateAddresses(RegionPlan before, RegionPlan plan, long? arrivedAt)
    {
        var listed = settings.Members.Select(static member => member.Address).Append(_address).ToList();
        var inUse = plan.Nodes.Where(static node => !node.IsAddressWithheld).Select(static node => node.Address);
        string[] waiting;
        lock (_exclusions)
        {
            var (former, excluded) = (_former, ExcludedFrom(1));
            waiting = [.. _unjudged, .. _addresses.Unconfirmed];
            _former =
            [
                .. before.Nodes.Where(node => node.IsAddressWithheld || plan.Find(node.Name) is not null).Concat(plan.Nodes)
                    .Select(static node => node.Address).Concat(former).Except(inUse).Except(listed).Take(MaxFormerAddresses),
            ];
            _addresses = new PlannedAddresses(plan, arrivedAt, listed);
            _unjudged = [.. _unjudged.Where(address => !_addresses.MayUse(address))];
            if (former.SequenceEqual(_former) && excluded.SequenceEqual(ExcludedFrom(1)))
                return;
            foreach (var number in StartedNumbers())
                smr.Client(NameOf(number)).Proxy.Exclude(ExcludedFrom(number));
        }

        if (waiting.Any(_addresses.MayUse))
            Reconnect(plan);
    }

    /// <summary>Returns a group's proxy after updating its member addresses.</summary>
    public IActorRef Connect(int number, IReadOnlyList<string> addresses)
    {
        var group = Proxy(number, addresses);

        // Only group 0 can confirm an address, so its proxy excludes no unconfirmed one. It gets them from the group instead of the plan.
        if (number > 0 || !addresses.Any(_addresses.Unconfirmed.Contains))
            group.UpdateMembers(AtThisSite(number, addresses));
        return group;
    }

    /// <summary>Updates the member addresses of all the region's proxies on this node, after its site has changed its role.</summary>
    public void Reconnect(RegionPlan plan)
    {
        foreach (var number in StartedNumbers())
        {
            if (Site.HasCopies || plan.Find(number) is not null)
                Connect(number, plan.AddressesOf(number));
        }
    }

    /// <summary>Returns a group's client after updating its member addresses from a plan.</summary>
    public SmrClient ClientOf(int number, RegionPlan plan)
    {
        Connect(number, plan.AddressesOf(number));
        return smr.Client(NameOf(number));
    }

    /// <summary>
    /// Returns the settings of a local replica. The members of a group that has never existed bootstrap it together, and the preferred
    /// leader campaigns first. Any other replica waits to be added. The bootstrap mode has no effect on storage that has data.
    /// </summary>
    public GroupSettings ForReplica(RegionGroup group, RegionPlan plan)
    {
        // This node's address may have changed without the plan knowing it yet.
        var members = group.Members.Select(plan.Find).OfType<RegionNode>()
            .Select(
                (node, index) =>
                    new MemberAddress(node.Name, node.Name == settings.NodeName
                        ? _address
                        : node.Address)
                    { Priority = index == 0 && group.Number > 0 ? PreferredLeaderPriority : 0 });
        var hasExisted = group.Number > 0 ? BootstrapRecords.HasExisted(plan, group) : group.HasMoved;
        return Of(group.Number) with
        {
            Members = [.. members],
            Bootstrap = hasExisted || !group.Members.Contains(settings.NodeName) ? BootstrapMode.Join : BootstrapMode.New,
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

    /// <summary>
    /// Returns the settings of a replica of the <see cref="Standby"/> placement. The listed members of group 0 keep their usual settings,
    /// so that they bootstrap a region that does not exist yet when their site becomes the primary.
    /// </summary>
    public GroupSettings ForStandby(int number)
    {
        var members = Standby!.MembersOf(number);

        // A halted node may have a replica that had moved to it, and that this placement does not list.
        return number == 0 && Standby.IsHere(0) && members.SequenceEqual(settings.CoordinatorMembers)
            ? ForCoordinator()
            : Of(number) with { Members = members, Bootstrap = BootstrapMode.Join };
    }

    private string[] ExcludedFrom(int number) => number == 0 ? _former : [.. _former, .. _unjudged, .. _addresses.Unconfirmed];

    private IEnumerable<int> StartedNumbers() => Node.StartedGroups.Select(NumberOf).OfType<int>();

    private GroupSettings Of(int number) => number > 0
        ? settings.Group with
        {
            Name = NameOf(number),
            Region = settings.Name,
            IsShard = true,
            Backup = Unscheduled,
            Feed = ShardFeed,
            ExemptMessages = PlanSerializer.SliceLists,
        }
        : settings.Group with
        {
            Backup = Unscheduled,
            Name = NameOf(0),
            Region = settings.Name,
            Raft = settings.Group.Raft with { SleepAfter = TimeSpan.Zero },
            Effects = settings.Group.FollowMode == FollowMode.Moves ? DepartureOptions : MoveOptions,
            ExemptMessages = PlanSerializer.SliceLists,
            StateMachineVersionLimit = 0
        };

    private FeedOptions ShardFeed => settings.Group.Feed with { IsArchived = settings.History.Length > 0 };

    /// <summary>The backup schedule applies to the region as a whole, and not to each of its groups.</summary>
    private BackupSettings Unscheduled => settings.Group.Backup with { Directory = "", ArchiveInterval = TimeSpan.Zero };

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

    /// <summary>A departing node has no time for long pauses between attempts.</summary>
    private static EffectOptions DepartureOptions =>
        MoveOptions with { MaxAttempts = 100, RetryInterval = TimeSpan.FromMilliseconds(200), MaxRetryInterval = TimeSpan.FromSeconds(1) };
}
