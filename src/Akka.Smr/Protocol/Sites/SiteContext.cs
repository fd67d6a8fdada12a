using System.Collections.Concurrent;
using System.Collections.Immutable;
using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Model.Settings;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime;

namespace Akka.Smr.Protocol.Sites;

/// <summary>The state that a node's site actor shares with its replicas, proxies and regions. Thread-safe.</summary>
[ExtensionApi]
internal sealed class SiteContext : IExtension
{
    private readonly ExtendedActorSystem _system;

    // For each epoch of a group: the site's last term in which this process's replica has had a leader at the primary.
    private readonly ConcurrentDictionary<GroupId, long> _termsWithLeader = new();
    private volatile SiteView _view;
    private volatile SiteState? _stored;
    private volatile SiteState? _storedAtStart;
    private LocalReports _local = LocalReports.None;

    // The other nodes of both sites, by address. Only the site actor writes it.
    private volatile ImmutableDictionary<string, HeardHello> _heard = ImmutableDictionary<string, HeardHello>.Empty;

    private SiteContext(ExtendedActorSystem system)
    {
        _system = system;
        Settings = SiteSettingsParser.Read(system.Settings.Config.SafeWithFallback(SmrSettings.Reference));
        _view = Settings.IsEnabled ? new SiteView(SiteRole.Starting, SiteRecord.Initial(Settings.InitialPrimary)) : SiteView.None;
        Lease = Settings.IsEnabled ? new SiteLease(this, system) : null;
    }

    public SiteSettings Settings { get; }

    public SiteView View => _view;

    /// <summary>The node's state as it was last read or stored; null until then. It is known before the role is confirmed.</summary>
    public SiteState? Stored
    {
        get => _stored;
        set
        {
            _storedAtStart ??= value;
            _stored = value;
        }
    }

    /// <summary>This node's lease; null without sites. It is always held while the terms require none.</summary>
    public SiteLease? Lease { get; }

    /// <inheritdoc cref="GroupStatus.LacksSiteLease" />
    public bool LacksLease => Lease is { IsHeld: false } && View.Role == SiteRole.Primary;

    /// <summary>The current reports of this node's replicas and regions.</summary>
    public LocalReports Local => Volatile.Read(ref _local);

    /// <summary>The addresses of the listed nodes whose last hello was from an outdated release. Only the site actor reads it.</summary>
    public IReadOnlyList<string> Outdated { get; private set; } = [];

    /// <summary>Names the listed nodes of both sites that are outdated, with the remedy; null if there are none.</summary>
    public string? VersionWarning { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>The feature level that the other site needs for a group on this node.</summary>
    public int LoggedLevel { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The last hello of each other node of this site, in no particular order.</summary>
    public IEnumerable<SiteHello> Peers => _heard.Values.Select(static last => last.Hello).Where(hello => hello.Site == Settings.Name);

    public static SiteContext Of(ActorSystem system) => PerSystem.Get(system, static system => new SiteContext(system));

    /// <summary>Returns true if a group or region of this name runs at one site and is followed by the other.</summary>
    public bool Covers(string owner) =>
        Settings.IsEnabled && !Settings.LocalGroups.Contains(owner) && (!Settings.Lease.IsEnabled || owner != Settings.Lease.Group)
        && owner != Lease!.Terms.Group;

    /// <summary>Returns the lease under which a group or region serves; null if it needs none.</summary>
    public SiteLease? LeaseFor(string owner) => Covers(owner) ? Lease : null;

    /// <summary>Returns the view that applies to a group or region.</summary>
    public SiteView ViewFor(string owner) => Covers(owner) ? _view : SiteView.None;

    /// <summary>Returns the reason why the primary must not bootstrap a group or region, with the remedy; null if there is none.</summary>
    public string? BootstrapObstacle(SiteView view, string owner) => view.Role != SiteRole.Primary ? null
        : view.Inventory?.Lists(owner) == true ? SiteInventory.DescribeLoss(owner, Settings, view.Record)
        : view.Inventory is { IsUnconfirmed: true } || (view.Record is { Term: 0, IsAgreed: false } && !Settings.BootstrapAlone)
            ? SiteInventory.DescribeWait(owner, Settings)
            : null;

    /// <summary>Returns true if a node's last hello was from a release before <see cref="FeatureLevels.Previous"/>.</summary>
    public bool IsOutdated(string address) => CannotRead(address, FeatureLevels.Previous);

    /// <summary>Returns true if a node's last hello was from a release below this level.</summary>
    public bool CannotRead(string address, int level) => LevelSupportedBy(address) < level;

    /// <summary>Returns the feature level that a node can read; null if it has sent no hello.</summary>
    public int? LevelSupportedBy(string address) => _heard.GetValueOrDefault(address)?.SupportedLevel;

    /// <summary>Returns a node's announcement; null if it is silent, because it may be in the middle of a rollback.</summary>
    public int? AnnouncedBy(string address) => RecentHelloOf(address)?.EntryVersion;

    /// <summary>Returns the last hello of a node of either site; null if it is older than the site's timeout.</summary>
    public SiteHello? RecentHelloOf(string address) =>
        _heard.TryGetValue(address, out var last) && _system.Scheduler.MonotonicClock - last.At < Settings.Timeout ? last.Hello : null;

    /// <summary>Returns true if a listed node has not announced its level since this node has started.</summary>
    public bool AwaitsLevelOf(string address) =>
        !_heard.ContainsKey(address) && Settings.Nodes.Concat(Settings.OtherNodes).Any(node => node.Address == address);

    /// <summary>Records that this node's replica of a group has a leader while its site is the primary of a term.</summary>
    public void RecordLeader(GroupId group, long term) => _termsWithLeader[group] = term;

    /// <summary>
    /// Returns the site's last term in which this node's log of a group may have taken commands. That is assumed for all terms in which an
    /// earlier process has known its site as the primary.
    /// </summary>
    public long LastTermWithLeaderOf(GroupId group) =>
        Math.Max(_storedAtStart?.PrimaryTerm ?? 0, _termsWithLeader.GetValueOrDefault(group));

    /// <summary>Changes <see cref="Local"/> atomically. The function may run more than once.</summary>
    public void Report(Func<LocalReports, LocalReports> change) =>
        ImmutableInterlocked.Update(ref _local, before => change(before) is var after && after != before ? after : before);

    /// <summary>Records a node's hello. Only the site actor calls it.</summary>
    public void RecordHello(string address, SiteHello hello)
    {
        var wasOutdated = IsOutdated(address);
        _heard = _heard.SetItem(address, new HeardHello(hello, _system.Scheduler.MonotonicClock));
        if (wasOutdated == IsOutdated(address))
            return;
        var nodes = Settings.Nodes.Concat(Settings.OtherNodes).Where(node => IsOutdated(node.Address)).ToList();
        var names = nodes.Select(static node => node.Name).Order(StringComparer.Ordinal);
        Outdated = nodes.ConvertAll(static node => node.Address);
        VersionWarning = nodes.Count == 0 ? null : FeatureLevels.DescribeOutdated(string.Join(", ", names));
    }

    public void Publish(SiteView view)
    {
        _view = view;
        _system.EventStream.Publish(view);
    }
}
