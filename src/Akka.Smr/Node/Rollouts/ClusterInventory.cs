using Akka.Actor;
using Akka.Cluster;
using Akka.Smr.Clients;
using Akka.Smr.Model;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Retries;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Node.Rollouts;

/// <summary>Lists the groups and regions that a node has started, and those that only its configuration or another node names.</summary>
internal static class ClusterInventory
{
    private const string Journals = "akka.smr.persistence.journals";
    private const string Topics = "akka.smr.topics.groups";

    // The settings name these groups by default, also where they do not exist. If one does, its section or its members name it.
    private const string DefaultJournal = "journal";
    private const string DefaultTopics = "topics";

    // Bounds the report of a region, whose shards can each have other members.
    private const int MaxMemberLists = 32;

    /// <summary>Returns the missing ones from the node's configuration, from the nodes of its site, and from a survey, sorted.</summary>
    public static IEnumerable<RestoreTarget> NotStarted(Smr smr, IReadOnlyList<NodeInventory> surveyed) => Configured(smr)
        .Concat(SiteContext.Of(smr.System).Peers.SelectMany(static hello => Targets(hello.Groups, hello.Regions)))
        .Union(surveyed.SelectMany(static node => node.ListStarted()))
        .Except(Covered(smr)).OrderBy(static part => part.Name, StringComparer.Ordinal);

    /// <summary>Returns true if the node's own configuration names a group or region that has not started.</summary>
    public static bool LacksConfigured(Smr smr) => Configured(smr).Except(Covered(smr)).Any();

    public static IEnumerable<RestoreTarget> Started(Smr smr) =>
        Targets(smr.GroupsOutsideRegions.Order(StringComparer.Ordinal), smr.BackupRegions.Keys.Order(StringComparer.Ordinal));

    /// <summary>Returns the client of a started group, or that of a started region's coordinator group.</summary>
    public static SmrClient RootOf(Smr smr, RestoreTarget part) =>
        part.IsRegion ? smr.BackupRegions[part.Name].Coordinator : smr.Client(part.Name);

    /// <summary>Returns this node's data of each group and region that it has started.</summary>
    public static List<PartReport> PartsOf(Smr smr)
    {
        var replicas = LocalReplicas.Of(smr.System).All.ToLookup(static replica => replica.Part);
        return [.. Started(smr).Select(part => ReportOf(smr, part, [.. replicas[part]]))];
    }

    /// <summary>Returns this node's reply to a survey.</summary>
    public static NodeInventory Describe(Smr smr, GetInventory request)
    {
        string[] self = [smr.System.Provider.DefaultAddress.ToString()];
        var groups = smr.GroupsOutsideRegions.Order(StringComparer.Ordinal).Select(name => new InventoryGroup(
            name, [.. smr.Client(name).ListedMembers.Select(static member => member.Address).Union(smr.HasReplica(name) ? self : [])]));
        return new NodeInventory(request.Number, [.. groups], [.. smr.BackupRegions.Keys.Order(StringComparer.Ordinal)])
        {
            Parts = PartsOf(smr),
            IsStarting = smr.Rollout.IsStarting,
            HasAdmittedMember = LocalReplicas.Of(smr.System).HasAdmittedMember,
            HasFailed = !FailedReplicas.Of(smr.System).IsEmpty,
            Departed = ClusterObservations.Of(smr.System).Departed is { IsEmpty: false } departed ? [.. departed] : null,
            Roles = BootstrapValidator.IsInCluster(smr.System)
                ? [.. Cluster.Cluster.Get(smr.System).SelfRoles.Order(StringComparer.Ordinal)]
                : null,
        };
    }

    /// <summary>Returns the addresses of a group's current members, or of the listed ones if no replica reports any.</summary>
    public static async Task<IEnumerable<string>> MembersOf(SmrClient group, CancellationToken cancellationToken)
    {
        var listed = group.ListedMembers.Select(static member => member.Address);
        try
        {
            var members = (await group.Status(cancellationToken).ConfigureAwait(false)).Members;
            return members.Count > 0 ? members.Select(static member => member.Address) : listed;
        }
        catch (SmrRejectedException)
        {
            return listed;
        }
    }

    /// <summary>Asks some nodes, and the other members of Akka.Cluster, what they have started. A silent node has null.</summary>
    public static Task<Dictionary<Address, NodeInventory?>> Survey(
        Smr smr, IEnumerable<string> addresses, CancellationToken cancellationToken) =>
        Survey(smr, addresses, timeout: null, reportsMissingPlugin: false, cancellationToken);

    /// <summary>Runs a survey with the options of <see cref="SurveyInventories"/>.</summary>
    public static async Task<Dictionary<Address, NodeInventory?>> Survey(
        Smr smr, IEnumerable<string> addresses, TimeSpan? timeout, bool reportsMissingPlugin, CancellationToken cancellationToken)
    {
        var own = smr.System.Provider.DefaultAddress;
        var members = addresses.Select(static address => AddressCache.TryParse(address, out var node) ? node : null).OfType<Address>()
            .ToHashSet();
        var nodes = members.Concat(BootstrapValidator.IsInCluster(smr.System) ? ClusterMembers(smr.System) : [])
            .Where(node => node.HasGlobalScope && node != own).Distinct().Order().ToList();
        if (nodes.Count == 0 || own.HasLocalScope)
            return [];
        var caller = new TaskRequestCompletion<Dictionary<Address, NodeInventory?>>(Continuations.In(smr.System));
        var request = new SurveyInventories(nodes, members, caller) { Timeout = timeout, ReportsMissingPlugin = reportsMissingPlugin };
        smr.Guardian.Tell(request, ActorRefs.NoSender);
        await Task.WhenAny(caller.Result, smr.System.WhenTerminated).WaitAsync(cancellationToken).ConfigureAwait(false);
        return caller.Result.IsCompleted
            ? (await caller.Result.ConfigureAwait(false)).ValueOrThrow()
            : throw new SmrRejectedException(SmrRejection.NodeLeaving, "Cannot take a backup: the actor system has terminated.");
    }

    private static IEnumerable<RestoreTarget> Targets(IEnumerable<string> groups, IEnumerable<string> regions) =>
        groups.Select(static group => new RestoreTarget(group, IsRegion: false))
            .Concat(regions.Select(static region => new RestoreTarget(region, IsRegion: true)));

    private static IEnumerable<RestoreTarget> Configured(Smr smr)
    {
        var config = smr.System.Settings.Config;
        var groups = smr.Settings.Groups.Concat(config.GetStringList(Journals, []).Except([DefaultJournal]))
            .Concat(config.GetStringList(Topics, []).Except([DefaultTopics]));
        return Targets(groups, SettingsWarnings.ConfiguredRegions(config));
    }

    /// <summary>Returns all that the node has started, and the group of the site lease, which it need not start.</summary>
    private static IEnumerable<RestoreTarget> Covered(Smr smr)
    {
        var lease = SiteContext.Of(smr.System).Settings.Lease;
        return Targets(smr.Groups.Select(static group => group.Name).Concat(lease.IsEnabled ? [lease.Group] : []), smr.BackupRegions.Keys);
    }

    private static PartReport ReportOf(Smr smr, RestoreTarget part, List<LocalReplica> replicas)
    {
        var root = RootOf(smr, part);
        var seeksMembers = !LocalReplicas.Of(smr.System).MayKnowVoters(root.Group)
            && SiteContext.Of(smr.System).ViewFor(part.Name).TakesCommands;
        var state = replicas.Count == 0 ? PartState.Proxy : replicas.Max(static replica => replica.State);
        var lists = replicas.Where(replica => replica.State == state).Select(static replica => replica.Members)
            .DefaultIfEmpty([.. root.ListedMembers.Select(static member => member.Address)])
            .GroupBy(static members => string.Join(' ', members)).OrderBy(static same => same.Key, StringComparer.Ordinal)
            .Select(static same => same.First()).Take(MaxMemberLists);
        var awaitsRestore = state == PartState.Empty && RestoreAudit.Of(smr.System).FileOf(part).Length > 0;
        return new PartReport(
            part.Name, part.IsRegion, awaitsRestore ? PartState.Unknown : state, [.. lists],
            state == PartState.Data && replicas.TrueForAll(static replica => replica.HasLeader()))
        {
            CommitQuorum = replicas.FirstOrDefault()?.CommitQuorum ?? 0,
            IsWitness = replicas is [{ IsWitness: true }],
            MemberRole = seeksMembers && !awaitsRestore ? root.ClusterRole : null,
            HasExisted = ClusterObservations.Of(smr.System).HasExisted(part),
            Follows = smr.Rollout.HasGate(part),
            Zone = FollowReports.Of(smr.System).ZoneOf(part.Name),
            HasSlotProblem = FollowReports.Of(smr.System).Find(part.Name) is { Mode: FollowMode.Slots, Move: not null },
        };
    }

    private static IEnumerable<Address> ClusterMembers(ActorSystem system) => Cluster.Cluster.Get(system).State.Members
        .Where(static member => member.Status != MemberStatus.Down).Select(static member => member.Address);
}
