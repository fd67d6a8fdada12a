using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Regions.Calls;
using Akka.Smr.Aggregates.Regions.Purging;
using Akka.Smr.Aggregates.Regions.Rebuilds;
using Akka.Smr.Aggregates.Regions.Transactions;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Aggregates.Serialization;
using Akka.Smr.Clients;
using Akka.Smr.Extensibility;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Replicas.Effects;
using Akka.Smr.Runtime;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>The registry of the regions started on a node. Thread-safe.</summary>
internal sealed class RegionExtension(ExtendedActorSystem system) : IExtension
{
    private readonly ConcurrentDictionary<string, Lazy<Running>> _running = new(StringComparer.Ordinal);
    private readonly Lazy<IActorRef> _auditor = new(() => AuditActor.Start(system));
    private Lazy<IActorRef>? _transactionDriver;

    /// <summary>The node's <see cref="AuditActor"/>. It starts with the first region.</summary>
    public IActorRef Auditor => _auditor.Value;

    public static RegionExtension Of(ActorSystem system) => PerSystem.Get(system, Create);

    /// <summary>Starts a region, or returns the reference of the running one.</summary>
    /// <param name="settings">The region's settings.</param>
    /// <param name="actors">The actors that its shards run; null for a proxy.</param>
    /// <param name="extractor">The user's extractor; null for none.</param>
    public IActorRef Start(RegionSettings settings, ShardActors? actors, IMessageExtractor? extractor)
    {
        RegionSettingsValidator.CheckName(settings.Name);
        var mine = new Lazy<Running>(() => Run(settings, actors, extractor));
        var running = _running.GetOrAdd(settings.Name, mine);
        try
        {
            var (region, requested, _, isProxy, _) = running.Value;
            if (actors is null)
                return region;
            if (isProxy)
                throw new InvalidOperationException(
                    $"The region \"{settings.Name}\" already runs on this node as a proxy. "
                    + $"To host aggregates here, call StartAggregates before StartAggregatesProxy.");
            if (!requested.IsSameAs(settings))
                throw new InvalidOperationException(
                    $"The region \"{settings.Name}\" runs on this node with other settings. "
                    + $"Its settings cannot change until the actor system terminates.");
            return region;
        }
        catch when (!running.IsValueCreated)
        {
            // A failed start may be retried.
            _running.TryRemove(KeyValuePair.Create(settings.Name, running));
            throw;
        }
    }

    /// <summary>The names of the regions that were started on this node, sorted.</summary>
    public IReadOnlyList<string> Names =>
        [.. _running.Where(static region => region.Value.IsValueCreated).Select(static region => region.Key).Order(StringComparer.Ordinal)];

    /// <summary>Returns the groups of a region that was started on this node.</summary>
    /// <exception cref="InvalidOperationException">The region was not started on this node.</exception>
    public RegionGroups GroupsOf(string region) => _running.TryGetValue(region, out var running)
        ? running.Value.Groups
        : throw new InvalidOperationException(NotStarted(region));

    public static string NotStarted(string region) =>
        $"The region \"{region}\" was not started on this node: call StartAggregates or StartAggregatesProxy first.";

    /// <summary>Returns a region that has started on this node; otherwise null.</summary>
    public Running? Find(string region) => _running.TryGetValue(region, out var running) && running.IsValueCreated ? running.Value : null;

    /// <summary>Returns the node's <see cref="TransactionDriver"/>. The first call creates it, on the dispatcher of a region.</summary>
    public IActorRef TransactionDriverFor(string region)
    {
        if (_transactionDriver is null)
        {
            var (group, regions) = (_running[region].Value.Settings.Group, this);
            var props = Props.Create(() => new TransactionDriver(regions, group.NodeName)).OnDispatcherOf(group);
            Interlocked.CompareExchange(ref _transactionDriver, new(() => StartTransactionDriver(props)), null);
        }

        return _transactionDriver.Value;
    }

    /// <summary>Returns this node's view of a region; null if the region has not started here.</summary>
    public static RegionMetrics? Find(ActorSystem system, string region) =>
        system.TryGetExtension<RegionExtension>(out var regions) ? regions.Find(region)?.Metrics.OfNode : null;

    /// <summary>The driver drains in the last phase in which the proxies take requests. The phase's timeout limits the wait.</summary>
    private IActorRef StartTransactionDriver(Props props)
    {
        var driver = system.SystemActorOf(props, "smr-transactions");
        RegionApi.AskBeforeProxiesClose("smr-transactions", system, driver, new TransactionDriver.Drain());
        return driver;
    }

    private Running Run(RegionSettings requested, ShardActors? actors, IMessageExtractor? extractor)
    {
        AggregateSerializer.Bind(system);
        var smr = Smr.Get(system);
        var settings = RegionNodeResolver.Complete(system, requested);
        RegionSettingsDiagnostics.Check(system, settings, isProxy: actors is null);
        RegionSettingsValidator.Check(settings, system.HasExtension<Cluster.Cluster>());

        // A host starts a shard's proxy before it knows whether it has a replica of that shard.
        if (actors is not null)
            settings = settings with { Group = settings.Group with { StrictRequests = true } };
        var groups = new RegionGroups(smr, settings);
        groups.Backups.OnStarted(settings.RestoreFrom, settings.RestoreAtTime);
        var records = new ErasureRecords(settings.Name, settings.Group.Backup);
        if (actors is not null && settings is { RestoreFrom.Length: > 0, RestorePurged: false })
            records.Prepare(settings.RestoreFrom);
        var history = HistoryPlugin.For(system, settings);
        var isProxy = actors is null;
        groups.Node.DeclareEntity(actors?.Aggregate);
        var unreplicated = actors?.Unreplicated;
        if (!RegionNodeResolver.MayHaveAggregates(system, settings))
            actors = null;
        RegionSettingsDiagnostics.CheckSites(system, groups.Node, settings, isProxy: actors is null);
        if (actors is not null)
            history?.CheckDurability();

        // The switch to disk cannot be undone, so a node that could not follow it must not vote for it.
        if (actors is not null && settings.State == AggregateStorage.Disk)
            groups.Node.RequireTableStorage(settings.Group);

        // The plan is not known yet, so only the shards that the settings ask for are claimed. A proxy's settings may lack them.
        for (var number = 0; number <= (isProxy ? 0 : Math.Max(1, settings.ExplicitShards)); number++)
            groups.Node.Claim(groups.NameOf(number));

        // The nodes that bootstrap the coordinator group run a replica of it from the start. If the cluster selects those nodes, every node
        // starts one as a candidate.
        var claimsSlot = actors is not null && settings.Group.FollowMode == FollowMode.Slots;
        var isCoordinator = actors is not null && !claimsSlot
            && (settings.Members.Count == 0 || settings.CoordinatorMembers.Any(member => member.Name == settings.NodeName));
        var coordinator = isCoordinator
            ? smr.Start(groups.ForCoordinator(), groups.CoordinatorProps(), ReplicaMoveExecutor.Props(groups))
            : smr.StartProxy(groups.ForCoordinator());
        var replicas = actors is null || claimsSlot ? null : new LocalReplicaManager(smr, settings, groups, actors);
        var metrics = new RegionMetrics(settings.Name, settings.NodeName) { HostsReplicas = replicas is not null };
        var comparesRecords = actors is not null && records.Directory.Length > 0;
        metrics.PurgedIds = comparesRecords && !settings.RestorePurged ? PurgedIdHold.AllIds : PurgedIdHold.None;
        RequestHold.OfShards(system, settings.Name).Add(request => metrics.OfNode.Plan is var plan
            && ((plan.AwaitsErasures && RestoreGate.IsRefusedByShard(request)) || metrics.PurgedIds.Holds(request, plan)));
        history?.HoldAfterRestore(metrics);
        if (claimsSlot)
            RegionSlotHolder.Claim(smr, settings, actors!, metrics);
        var log = RegionLog.Start(system, settings);
        var props = RegionActor.Props(settings, new EntityMessageExtractor(extractor), groups, coordinator, replicas, metrics, log);
        var region = system.SystemActorOf(props.OnDispatcherOf(settings.Group).WithSenderSpans(), $"smr-region-{settings.Name}");
        if (comparesRecords)
            _ = new StartComparison(smr, groups, metrics, region).Run(records);
        _ = Auditor;
        groups.Backups.Register(new RegionBackup(smr.Client(groups.NameOf(0)), groups), settings.Group);
        if (groups.Standby is not null)
            groups.Node.JoinSite(new RegionParticipant(smr.Client(groups.NameOf(0)), groups));
        if (actors is not null)
            history?.StartArchiver();
        var running = new Running(region, requested, groups, isProxy, metrics)
        {
            History = history,
            PastStates = unreplicated is null ? null : new(() => Histories.PastStateActor.Start(system, requested.Name, unreplicated)),
            Feeds = new FeedHistory(smr, settings.Name, RegionSections.ScaledToMemory(system, FeedHistory.MaxWindowBytes)),
        };
        groups.Node.ProbeServiceWith(new ServiceProbe(smr, running).FindObstacle);
        if (actors is not null && settings.Group.FollowCluster)
            groups.Node.GateReadiness(groups.ForCoordinator(), settings.ExpectNodes, running.FirstReadiness.ListVoters);
        return running;
    }

    public sealed record Running(IActorRef Region, RegionSettings Requested, RegionGroups Groups, bool IsProxy, RegionMetrics Metrics)
    {
        public RegionSettings Settings => Groups.Settings;

        /// <summary>The plugin of the region's history; null if it has none.</summary>
        public HistoryPlugin? History { get; init; }

        /// <summary>The node's <see cref="Histories.PastStateActor"/>; null if the node does not have the aggregate's class.</summary>
        public Lazy<IActorRef>? PastStates { get; init; }

        public required FeedHistory Feeds { get; init; }

        /// <summary>Reads the events for a rebuild.</summary>
        public Protocol.IHistoryReader HistoryReader => History?.Reader ?? Feeds;

        public FirstReadiness FirstReadiness { get; } = new(Groups, Metrics);
    }

    private static RegionExtension Create(ExtendedActorSystem system)
    {
        RegionSettingsDiagnostics.WarnOfDefaults(system);
        AggregateCallRoute.Of(system).SendWith((effect, token) => EffectCallSender.Send(Smr.Get(system), effect, token));
        ResumeCheck.Of(system).CheckWith(CallComparison.ForActor);
        return new(system);
    }
}
