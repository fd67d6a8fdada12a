using Akka.Actor;
using Akka.Event;
using Akka.Smr.Model.Settings;
using Akka.Smr.Observability;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Runtime.Randomness;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Replicas;

/// <summary>
/// The state and services of a replica that outlive an incarnation: its identity and address, clock, timers, peers and health.
/// </summary>
internal sealed class ReplicaContext
{
    private readonly IScheduler _scheduler;
    private readonly EventStream _events;
    private readonly SiteContext _sites;

    public ReplicaContext(IUntypedActorContext context, GroupSettings settings, IActorRef? effectExecutor)
    {
        EffectExecutor = effectExecutor;
        var system = (ExtendedActorSystem)context.System;
        _scheduler = DedicatedThreadScheduler.Of(system);
        _events = system.EventStream;
        Context = context;
        Settings = settings;
        HeldLevel = FeatureLevelHold.Read(system.Settings.Config);
        AwaitsPlan = settings.AwaitsPlan;
        Me = context.Self;
        Log = context.GetLogger();
        Timers = new ActorTimers(context);
        Peers = new PeerDirectory(system, settings);
        MovedPeers = new MovedPeers(this);
        Copies = new KnownCopies(this);
        Random = RandomSource.For(system, $"replica-{settings.Name}");
        Address = system.Provider.DefaultAddress.ToString();
        Member = MemberNames.IdOf(settings.NodeName);
        Metrics = SmrMetrics.ForReplica(settings.Name, settings.NodeName, settings.Owner);
        Health = new ReplicaHealth(this);
        Replies = new ReplySender(this);
        _sites = SiteContext.Of(system);
        IsFollowed = _sites.Covers(settings.Owner);
        Site = _sites.ViewFor(settings.Owner);
        SiteMembers = SiteMembersOf(settings.Members);
        LocalReplicas = LocalReplicas.Of(system);
        ReportToNode(PartState.Unknown, []);
    }

    public LocalReplicas LocalReplicas { get; }

    /// <summary>With <c>bootstrap-expect</c>, the nodes with the group's role that are up in the cluster.</summary>
    public IReadOnlyList<Address> UpNodes { get; set; } = [];

    /// <summary>With <c>bootstrap-expect</c>, all nodes that are up in the cluster.</summary>
    public IReadOnlyList<Address> AllUpNodes { get; set; } = [];

    /// <summary>The view of the site as of the last message about it. It does not change while a message is handled.</summary>
    public SiteView Site { get; private set; }

    public SiteSettings SiteSettings => _sites.Settings;

    /// <summary>See <see cref="GroupStatus.HeldFeatureLevel"/>.</summary>
    public int HeldLevel { get; }

    /// <summary>The highest feature level that this node agrees to.</summary>
    public int AnnouncedLevel => HeldLevel > 0 ? HeldLevel : FeatureLevels.Newest;

    /// <summary>The listed nodes of the other site, if that site follows this group.</summary>
    public IReadOnlyList<MemberAddress> StandbyNodes => IsFollowed && !Site.Record.HasNoStandby ? SiteSettings.OtherNodes : [];

    /// <summary>See <see cref="SiteContext.VersionWarning"/>; null for a local group. Thread-safe.</summary>
    public string? SiteVersionWarning => IsFollowed ? _sites.VersionWarning : null;

    /// <summary>True if the site, or for a shard its region's plan, allows this group to be bootstrapped.</summary>
    public bool MayBootstrap => Site.TakesCommands && !AwaitsPlan && SiteObstacle is null;

    /// <summary>The reason why the primary site does not bootstrap this group; null if there is none.</summary>
    public string? SiteObstacle => Settings.IsShard ? null : _sites.BootstrapObstacle(Site, InventoryEntry);

    private string InventoryEntry => SiteInventory.EntryOf(Settings.Name, Settings.Owner);

    /// <inheritdoc cref="GroupSettings.AwaitsPlan" />
    public bool AwaitsPlan { get; set; }

    /// <summary>True if the group runs at one site and is followed by another.</summary>
    public bool IsFollowed { get; }

    /// <summary>The name of this node's site if each site runs the group by itself; otherwise empty.</summary>
    public string LocalSite => IsFollowed ? "" : SiteSettings.Name;

    /// <summary>The group's replicas at this site, in the order in which they copy from each other at a standby.</summary>
    public IReadOnlyList<MemberAddress> SiteMembers { get; private set; }

    /// <summary>The source of <see cref="Clock"/>, for use on other threads.</summary>
    public ITimeProvider ClockSource => _scheduler;

    /// <summary>The actor's context, for creating children and reading the current sender.</summary>
    public IUntypedActorContext Context { get; }

    public GroupSettings Settings { get; }

    /// <summary>The actor that executes effects; null in a test that needs none.</summary>
    public IActorRef? EffectExecutor { get; }

    public IActorRef Me { get; }

    public ILoggingAdapter Log { get; }

    public ActorTimers Timers { get; }

    public PeerDirectory Peers { get; }

    public MovedPeers MovedPeers { get; }

    public KnownCopies Copies { get; }

    /// <inheritdoc cref="Protocol.Records.StoredRecord.MayBeClone" />
    public bool MayBeClone { get; set; }

    public RandomSource Random { get; }

    /// <summary>The address of this node.</summary>
    public string Address { get; }

    public MemberId Member { get; }

    public GroupMetrics Metrics { get; }

    public ReplicaHealth Health { get; }

    public ReplySender Replies { get; }

    public DivergenceDetector Digests { get; } = new();

    /// <summary>Whether the state machine may rely on checkpoints. Cleared once its code has thrown while restoring one.</summary>
    public bool TrustsCheckpoints { get; set; } = true;

    /// <summary>The corruption that an earlier incarnation found in the table file; null once the file has been replaced.</summary>
    public string? TableDamage { get; set; }

    /// <summary>A complete copy of tables that was found on the disk, and that the journal has not recorded.</summary>
    public (GroupId Group, long Index) CopiedTables { get; set; }

    /// <summary>The repair for which the storage id was created; null once the corrupt data has been erased.</summary>
    public Protocol.Records.StorageReplacement? Replacement { get; set; }

    /// <summary>The record that every later incarnation must find, until a repair gives up the log.</summary>
    public Storage.Journal.AcknowledgedRecord Acknowledged { get; set; }

    /// <summary>True from a start on an emptied log until the replica has the group's data and membership again.</summary>
    public bool IsRefilling { get; set; }

    /// <inheritdoc cref="GroupStatus.LacksSiteLease" />
    public bool LacksSiteLease => SiteContext.Of(Context.System) is { LacksLease: true } site && site.Covers(Settings.Owner);

    /// <summary>True if the incarnation is ending for a corrupt snapshot or journal, which other members can replace.</summary>
    public bool IsRepairable { get; set; }

    /// <summary>The nodes that a repair asks besides the known members, because it may have lost the configuration.</summary>
    public SortedSet<string> RepairContacts { get; } = new(StringComparer.Ordinal);

    /// <summary>True for a group outside regions whose members move between folders.</summary>
    public bool MovesMembers => Settings is { FollowMode: FollowMode.Moves, Region.Length: 0 };

    /// <summary>True if the archive's last cut may have been taken, and this node's folder may end with it.</summary>
    public bool HasTakenFinalCut => Settings.FollowMode == FollowMode.Moves && Archives.IsStopping;

    private ArchiveContext Archives => field ??= ArchiveContext.Of(Context.System);

    /// <summary>True if such a group may add this replica. Its state is empty or outdated.</summary>
    public bool IsSpare => MovesMembers && Health.Fault == ReplicaFault.NotAMember;

    /// <summary>True once the node has begun to shut down.</summary>
    public bool IsLeaving { get; set; }

    /// <summary>The region's latest preference for the leader.</summary>
    public LeaderPreference LeaderPreference { get; set; } = LeaderPreference.None;

    /// <summary>The acceptance of changed results that is not in effect yet; null if there is none.</summary>
    public Acceptance? Acceptance { get; set; }

    /// <summary>True if the incarnation is ending only so that the next one replays the log, whatever its fault.</summary>
    public bool RestartsOnRequest { get; set; }

    /// <summary>The number of incarnations that have failed since entries were last applied.</summary>
    public int FaultsInARow { get; set; }

    /// <summary>The duration of the last complete read of the journal, or else of the first one that has failed.</summary>
    public TimeSpan? JournalReadTime { get; set; }

    public IActorRef Sender => Context.Sender;

    public TimeSpan Clock => _scheduler.MonotonicClock;

    /// <summary>The clock for metrics. <see cref="Clock"/> may advance only every few milliseconds.</summary>
    public TimeSpan PreciseClock => _scheduler.HighResMonotonicClock;

    /// <summary>The level of routine lines. Those of shards are too many for an operator, and the region logs its own.</summary>
    public LogLevel RoutineLevel => Settings.IsShard ? LogLevel.DebugLevel : LogLevel.InfoLevel;

    public Instant Now => new(_scheduler.MonotonicClock, _scheduler.Now.UtcTicks) { Skipped = SkippedTime };

    /// <inheritdoc cref="Instant.Skipped" />
    public TimeSpan SkippedTime { get; set; }

    /// <summary>Builds this member's configuration entry from the node's own entry in the member list.</summary>
    public Member MemberEntryOf(Identity self)
    {
        var own = Settings.OwnEntry;
        var kind = own is { IsWitness: true } ? MemberKind.Witness : MemberKind.Full;
        return new Member(self, MemberRole.Voter, kind, (byte)(own?.Priority ?? 0), MemberNames.AddressField(Settings.NodeName, Address));
    }

    public void RefreshSite() => Site = _sites.ViewFor(Settings.Owner);

    /// <summary>Applies a newer member list.</summary>
    public void UpdateMembers(IReadOnlyList<MemberAddress> members)
    {
        Peers.UpdateStaticList(members);
        SiteMembers = SiteMembersOf(members);
    }

    /// <summary>Returns the part of this replica's report to its site that does not depend on its log.</summary>
    public ReplicaProgress ProgressOf(GroupId group) => new(Settings.Name, Settings.Owner)
    {
        Group = group,
        IsWitness = Settings.OwnEntry is { IsWitness: true },
        Expected = ReferenceEquals(SiteMembers, SiteSettings.Nodes) ? 0 : SiteMembers.Count(static member => !member.IsWitness),
        HasFailed = Health.Fault == ReplicaFault.MachineFailed,
        MissingEvents = Health.MissingEvents,
    };

    /// <summary>Publishes this replica's <see cref="LocalReplica"/>.</summary>
    public void ReportToNode(
        PartState state, IReadOnlyList<string> members, bool isAdmitted = false, int commitQuorum = 0, bool isWitness = false,
        string? wait = null)
    {
        var report = new LocalReplica(
            RestoreTarget.Of(Settings), state, members, isAdmitted, () => Metrics.HasLeader || Settings.ExternalOrder is not null)
        {
            LastLogIndex = () => Metrics.LastLogIndex,
            Fault = () => Metrics.Fault,
            FindOutage = () => Health.Outage,
        };
        LocalReplicas.Set(Settings.Name, report with { CommitQuorum = commitQuorum, IsWitness = isWitness, Wait = wait });
    }

    /// <summary>Publishes the replica's report to its site, or withdraws it with null.</summary>
    public void ReportToSite(ReplicaProgress? progress) => _sites.Report(local => local with
    {
        Waiting = local.Waiting.Remove(Settings.Name),
        Replicas = progress is not null && IsFollowed
            ? local.Replicas.SetItem(Settings.Name, progress)
            : local.Replicas.Remove(Settings.Name),
    });

    /// <summary>Tells the site that this replica has empty storage, and would bootstrap its group if the site allowed it.</summary>
    public void ReportWaiting() => _sites.Report(local => local with
    {
        Joined = local.Joined.Remove(InventoryEntry),
        Waiting = local.Waiting.SetItem(Settings.Name, (InventoryEntry, Clock)),
    });

    /// <summary>Tells the site that this replica's group exists.</summary>
    public void ReportJoined() => _sites.Report(local => local with
    {
        Waiting = local.Waiting.Remove(Settings.Name),
        Joined = IsFollowed ? local.Joined.Add(InventoryEntry) : local.Joined,
    });

    // Without a list that has this node, any node of the site may have a replica.
    private IReadOnlyList<MemberAddress> SiteMembersOf(IReadOnlyList<MemberAddress> members) =>
        members.Any(member => member.Name == Settings.NodeName)
            ? [.. members.Where(member => SiteSettings.OtherNodes.All(other => other.Address != member.Address))]
            : SiteSettings.Nodes;

    public void Publish(SmrEvent smrEvent) => _events.Publish(smrEvent);

    /// <summary>Logs a line for operators. A shard logs it at debug level, and leaves the line at the given level to its region.</summary>
    /// <param name="level">The level.</param>
    /// <param name="text">Continues "Group NAME: ". It must be the same for all shards to which the same has happened.</param>
    /// <param name="details">Further sentences that are specific to this group.</param>
    public void Announce(LogLevel level, string text, string details = "")
    {
        Log.Write(Settings.IsShard ? LogLevel.DebugLevel : level, "Group {0}: {1}", Settings.Name, $"{text} {details}".TrimEnd());
        if (Settings.IsShard)
            _events.Publish(new ShardNotice(Settings.Name, level, text));
    }
}
