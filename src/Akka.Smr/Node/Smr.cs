using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote.Sockets.Tls;
using Akka.Smr.Clients;
using Akka.Smr.Clients.Backups;
using Akka.Smr.Model.Settings;
using Akka.Smr.Node;
using Akka.Smr.Node.Backups;
using Akka.Smr.Node.Rollouts;
using Akka.Smr.Node.Stopping;
using Akka.Smr.Node.Validation;
using Akka.Smr.Observability;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Compressing;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Replicas;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Runtime.Platforms;
using Akka.Smr.Runtime.Reflection;
using Akka.Smr.Sites;
using Akka.Smr.Sites.Leases;
using Akka.Smr.StateMachines;
using Akka.Smr.Storage.Cleanup;
using Akka.Smr.Transport;
using Akka.Smr.Transport.Batching;
using Akka.Smr.Transport.Liveness;

namespace Akka.Smr;

/// <summary>
/// The entry point of the plugin, with one instance per actor system. <c>Start</c> runs a replica of a group on this node and returns the
/// group's ref. <see cref="StartProxy(string)"/> returns the ref without running a replica. All members are thread-safe.
/// </summary>
/// <example>
/// <code>
/// var accounts = Smr.Get(system).Start("accounts", Props.Create&lt;Account&gt;());
/// var balance = await accounts.Ask&lt;Balance&gt;(new Deposit(10), TimeSpan.FromSeconds(30));
/// </code>
/// </example>
public sealed class Smr : IExtension
{
    private readonly ExtendedActorSystem _system;
    private readonly IActorRef _guardian;
    private readonly IActorRef _batchActor;
    private readonly ConcurrentDictionary<string, Lazy<RunningGroup>> _running = new(StringComparer.Ordinal);

    internal Smr(ExtendedActorSystem system)
    {
        PublishingCheck.Run();
        _system = system;
        Rollout = new Rollout(this);
        Outages = new NodeOutages(this);
        Service = new ServiceWait(this);

        // The calling thread determines the culture.
        _ = HandlerCulture.Of(system);
        system.Settings.InjectTopLevelFallback(SmrSettings.Reference);
        Settings = SmrSettings.Create(system.Settings.Config);
        SmrSettingsValidator.Check(Settings);
        SettingsWarnings.Log(system);
        AkkaVersionCheck.Log(system, AkkaInternals.Current);
        DefaultsReport.Log(system);
        BlockedDispatcherWatch.Start(system);
        DotNettyTls.CheckPeers(system);
        DotNettyTls.Monitor(system);
        if (Settings.LowLatencyGc && !SmrGarbageCollection.UseLowLatency())
            system.Log.Warning("akka.smr.low-latency-gc has no effect without concurrent collection. Set System.GC.Concurrent to true.");
        UnreachableNodeLogLimiter.Install(system, Settings.UnreachableLogInterval);
        _guardian = system.SystemActorOf(SmrGuardian.Props(Settings).OnDispatcher(SmrDispatchers.Replicas), GroupPaths.Guardian);
        var highThroughput = HighThroughputDispatcher.On(system, SmrDispatchers.Replicas);
        _batchActor = system.SystemActorOf(MessageBatchActor.Props().OnDispatcher(highThroughput), GroupPaths.Batcher);
        system.SystemActorOf(NodeLivenessActor.Props(Settings).OnDispatcher(highThroughput), GroupPaths.NodeLiveness);
        var negotiator = system.SystemActorOf(CompressionNegotiator.Props().OnDispatcher(SmrDispatchers.Replicas), GroupPaths.Compression);
        NodeName = Settings.NodeName.Length > 0 ? Settings.NodeName : MemberList.NameOf(system.Provider.DefaultAddress);
        MessageCompressor.Of(system).Start(Settings, negotiator, new CompressionMetrics(NodeName));
        ShutdownTasks.Register(system, _guardian, Settings);
        Site = SiteStartup.Start(system, FindClient);
        LeaseGroup.StartKeeper(system);
        ArchiveScheduler.StartForCluster(this);
        BackupScheduler.StartForCluster(system, Settings.Backup, NodeName, Backup);
    }

    /// <summary>The role of this node's site, and the calls that switch between a primary and a standby site.</summary>
    public SiteClient Site { get; }

    /// <summary>The settings of this node.</summary>
    public SmrSettings Settings { get; }

    /// <summary>The groups that were started on this node so far, sorted by name.</summary>
    public IReadOnlyList<StartedGroup> Groups =>
    [
        .. _running.Values.Where(group => group.IsValueCreated).Select(group => group.Value.Description).OrderBy(
            group => group.Name, StringComparer.Ordinal),
    ];

    /// <summary>
    /// Returns the extension of an actor system, loading it if necessary. Throws a <see cref="ConfigurationException"/> that names the key
    /// if the configuration is invalid.
    /// </summary>
    public static Smr Get(ActorSystem system) => system.WithExtension<Smr, SmrProvider>();

    /// <summary>
    /// Runs a replica of a group on this node, with the settings of <c>akka.smr.groups.NAME</c>. A repeated call returns the same ref.
    /// </summary>
    /// <param name="group">The group's name.</param>
    /// <param name="stateMachine">Creates the state machine, an actor that derives from <c>StateMachineActor</c>.</param>
    /// <returns>
    /// The group's ref on this node. It accepts commands and queries immediately, by <c>Tell</c> or <c>Ask</c>, from any thread or actor.
    /// </returns>
    /// <exception cref="ConfigurationException">The settings are invalid. The message names the key and the valid values.</exception>
    /// <exception cref="InvalidOperationException">The group already runs on this node with other settings, or as a proxy.</exception>
    public IActorRef Start(string group, Props stateMachine) => Start(GroupSettings.Create(group, _system.Settings.Config), stateMachine);

    /// <summary>Like <see cref="Start(string, Props)"/>, for a state machine that has side effects.</summary>
    /// <param name="group">The group's name.</param>
    /// <param name="stateMachine">Creates the state machine.</param>
    /// <param name="effects">
    /// Creates an ordinary actor that receives an <see cref="EffectCall"/>, executes it and replies to the sender. Each call gets its own
    /// actor on the leader's node, so every node must supply these Props.
    /// </param>
    /// <returns>The group's ref on this node.</returns>
    public IActorRef Start(string group, Props stateMachine, Props effects) =>
        Start(GroupSettings.Create(group, _system.Settings.Config), stateMachine, effects);

    /// <summary>Like <see cref="Start(string, Props)"/>, with settings created in code.</summary>
    /// <param name="settings">The settings.</param>
    /// <param name="stateMachine">Creates the state machine.</param>
    /// <returns>The group's ref on this node.</returns>
    public IActorRef Start(GroupSettings settings, Props stateMachine)
    {
        ArgumentNullException.ThrowIfNull(stateMachine);
        return Run(settings, stateMachine).Proxy;
    }

    /// <summary>Like <see cref="Start(string, Props, Props)"/>, with settings created in code.</summary>
    /// <param name="settings">The settings.</param>
    /// <param name="stateMachine">Creates the state machine.</param>
    /// <param name="effects">Creates the actor that executes side effects.</param>
    /// <returns>The group's ref on this node.</returns>
    public IActorRef Start(GroupSettings settings, Props stateMachine, Props effects)
    {
        ArgumentNullException.ThrowIfNull(stateMachine);
        ArgumentNullException.ThrowIfNull(effects);
        return Run(settings, stateMachine, effects).Proxy;
    }

    /// <summary>
    /// Creates a group's ref on a node without a replica, with the settings of <c>akka.smr.groups.NAME</c>. If the group already runs on
    /// this node, it returns the existing ref.
    /// </summary>
    /// <param name="group">The group's name.</param>
    /// <returns>The group's ref on this node.</returns>
    public IActorRef StartProxy(string group) => StartProxy(GroupSettings.Create(group, _system.Settings.Config));

    /// <summary>Like <see cref="StartProxy(string)"/>, with settings created in code.</summary>
    /// <param name="settings">The settings.</param>
    /// <returns>The group's ref on this node.</returns>
    public IActorRef StartProxy(GroupSettings settings) => Run(settings, stateMachine: null).Proxy;

    /// <summary>
    /// Returns a client for a group that was started on this node. The client returns failures as values instead of throwing.
    /// </summary>
    /// <param name="group">The group's name.</param>
    /// <exception cref="InvalidOperationException">The group was not started on this node.</exception>
    public SmrClient Client(string group) => Running(group).Client;

    /// <summary>
    /// Returns the current status of a group that was started on this node: from the local replica, or from any replica if there is none.
    /// </summary>
    /// <param name="group">The group's name.</param>
    /// <exception cref="InvalidOperationException">The group was not started on this node.</exception>
    public Task<GroupStatus> Status(string group) => Client(group).Status();

    /// <summary>
    /// Waits until a group or region serves this node: its leader, or that of each shard, has answered a read and has a majority. Use it
    /// before the first request of a program or a test, which could otherwise time out during the bootstrap. A standby site does not serve.
    /// </summary>
    /// <param name="name">The name of a group or region that was started on this node, at least as a proxy.</param>
    /// <param name="timeout">The longest wait; null for one minute, or <see cref="Timeout.InfiniteTimeSpan"/>.</param>
    /// <param name="cancellationToken">Cancels the wait with an <see cref="OperationCanceledException"/>.</param>
    /// <exception cref="TimeoutException">It does not serve in time. The message has the reason.</exception>
    /// <exception cref="InvalidOperationException">It was not started on this node.</exception>
    /// <exception cref="SmrRejectedException">The actor system has terminated.</exception>
    public Task WaitUntilServing(string name, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return Service.For([name], timeout, cancellationToken);
    }

    /// <summary>Waits until all groups and regions that were started on this node so far serve it.</summary>
    /// <param name="timeout">The longest wait; null for one minute, or <see cref="Timeout.InfiniteTimeSpan"/>.</param>
    /// <param name="cancellationToken">Cancels the wait with an <see cref="OperationCanceledException"/>.</param>
    /// <exception cref="TimeoutException">One of them does not serve in time. The message has its name and the reason.</exception>
    /// <exception cref="InvalidOperationException">Nothing was started on this node.</exception>
    /// <exception cref="SmrRejectedException">The actor system has terminated.</exception>
    public Task WaitUntilServing(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        Service.Names is [_, ..] names
            ? Service.For(names, timeout, cancellationToken)
            : throw new InvalidOperationException("No group or region was started on this node. Start them before you wait for them.");

    /// <summary>
    /// Returns the reason why a rollout must not stop another node yet, for a readiness check of your own. It covers the groups and regions
    /// with <see cref="GroupSettings.FollowCluster"/> that this node may host. Once each has all its voters, the result stays null,
    /// unless a replica diverges in this process. It is also null while they wait for further nodes to start. The health checks of
    /// Akka.Smr.Hosting include it.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait with an <see cref="OperationCanceledException"/>.</param>
    public Task<string?> FindRolloutObstacle(CancellationToken cancellationToken = default) => Rollout.FindObstacle(cancellationToken);

    /// <summary>
    /// Writes one backup of all groups and regions that were started on this node, as replicas or as proxies, while they keep running. That
    /// includes journals and the coordination store. The backup is one consistent cut: it has every command that was acknowledged before
    /// the call, and if it has a command, it has all that were acknowledged before that one was sent. New commands wait briefly while the
    /// cut is fixed. Each group and region finds its part by its name when its <c>restore-from</c> names the file.
    /// </summary>
    /// <param name="file">
    /// The path of the file. It appears only when it is complete, and is flushed to disk. An existing backup or empty file is replaced.
    /// A leading <c>~</c> is the home directory.
    /// </param>
    /// <param name="options">The options; null for the defaults.</param>
    /// <param name="cancellationToken">Cancels the backup with an <see cref="OperationCanceledException"/>.</param>
    /// <returns>The description of the backup, which lists what it holds.</returns>
    /// <exception cref="SmrRejectedException">
    /// A group has no leader or cannot deliver its data, or this node has not started a group or region that another node has.
    /// </exception>
    /// <exception cref="IOException">The file can't be written, or it exists and is not a backup.</exception>
    public Task<BackupInfo> Backup(string file, BackupOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(file);
        return BackupWriter.ToFile(
            _system, file, stream => new CombinedBackup(this, options ?? new(), cancellationToken).OfCluster(stream), cancellationToken);
    }

    /// <summary>
    /// Like <see cref="Backup(string, BackupOptions, CancellationToken)"/>, but writes to a stream. Nothing is written until the cut is
    /// fixed. After a later failure, the stream holds data that <see cref="SmrBackups"/> and a restore refuse.
    /// </summary>
    /// <param name="destination">The stream. It need not be seekable, and is neither flushed nor closed.</param>
    /// <param name="options">The options; null for the defaults.</param>
    /// <param name="cancellationToken">Cancels the backup with an <see cref="OperationCanceledException"/>.</param>
    /// <returns>The description of the backup, which lists what it holds.</returns>
    public Task<BackupInfo> Backup(Stream destination, BackupOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(destination);
        return BackupWriter.Logged(
            _system, "a stream", new CombinedBackup(this, options ?? new(), cancellationToken).OfCluster(destination));
    }

    /// <summary>The latest reply of each node to the surveys of the cluster's backups. It is replaced, and never changed.</summary>
    internal Dictionary<Address, NodeInventory?> KnownInventories { get; set; } = [];

    /// <summary>The regions that were started on this node, by name.</summary>
    internal ConcurrentDictionary<string, IBackupRegion> BackupRegions { get; } = new(StringComparer.Ordinal);

    /// <summary>Finds the groups and regions that a rolling update is adding or removing.</summary>
    internal Rollout Rollout { get; }

    internal NodeOutages Outages { get; }

    /// <summary>Waits for the groups and regions of this node.</summary>
    internal ServiceWait Service { get; }

    /// <summary>The owners of the group names on this node.</summary>
    internal GroupNames Names { get; } = new();

    /// <summary>The name under which this node reports what belongs to no single group.</summary>
    internal string NodeName { get; }

    /// <summary>The names of the started groups that belong to no region.</summary>
    internal IEnumerable<string> GroupsOutsideRegions =>
        _running.Where(group => group.Value.IsValueCreated && Names.RegionOf(group.Key) is null).Select(static group => group.Key);

    internal SmrClient? FindClient(string group) => _running.TryGetValue(group, out var running) ? running.Value.Client : null;

    /// <summary>Returns true if a replica of the group was started here, and not only a proxy.</summary>
    internal bool HasReplica(string group) => _running.TryGetValue(group, out var running) && running.Value.Description.HasReplica;

    /// <summary>Describes the quarantine that cuts this node's proxy off from a member of a group; null if there is none.</summary>
    internal string? QuarantineOf(string group) => QuarantinedProxies.Of(_system).ReasonOf(group);

    /// <inheritdoc cref="LocalReplica.Wait" />
    internal string? WaitOf(string group) => LocalReplicas.Of(_system).WaitOf(group);

    /// <summary>Returns true for the status of a node beyond <c>bootstrap-expect</c>, which only forwards requests.</summary>
    internal static bool IsSpare(GroupStatus status) => status.Fault == ReplicaHealth.SpareNotice;

    /// <summary>The node's <see cref="SmrGuardian"/>.</summary>
    internal IActorRef Guardian => _guardian;

    /// <summary>The actor system that this extension belongs to.</summary>
    internal ExtendedActorSystem System => _system;

    /// <summary>Props of an actor that deletes this node's data of a group and sends <see cref="Erased"/> to its parent.</summary>
    internal Props EraserOf(GroupSettings settings, SurvivorReport? leader = null)
    {
        Names.Claim(settings.Name, settings.Region);
        return EraserActor.Props(_system, settings, leader);
    }

    internal void StartDeclaredGroups()
    {
        if (LeaseGroup.ReplicaSettings(_system) is { } lease)
            Start(lease, Props.Create<SiteLeaseMachine>());
        if (!Settings.AutoStart)
            return;
        foreach (var group in Settings.Groups)
        {
            var settings = GroupSettings.Create(group, _system.Settings.Config);
            if (settings.StateMachine.Length > 0)
                Start(settings, ConfiguredActorTypes.StateMachine(settings));
        }
    }

    internal RunningGroup Running(string group) =>
        _running.TryGetValue(group, out var running)
            ? running.Value
            : throw new InvalidOperationException($"The group \"{group}\" was not started on this node: call Start or StartProxy first.");

    // Concurrent callers may each create a Lazy, but only the stored one is evaluated, so the actors are created once.
    private RunningGroup Run(GroupSettings settings, Props? stateMachine, Props? effects = null)
    {
        ArgumentNullException.ThrowIfNull(settings);
        GroupSettingsValidator.CheckName(settings.Name);

        // An application may start a proxy of a shard, so a proxy outside regions claims no name.
        if (stateMachine is not null || settings.Region.Length > 0)
            Names.Claim(settings.Name, settings.Region);
        else if (_running.ContainsKey(settings.Name) && Names.RegionOf(settings.Name) is { } region)
            _system.Log.Warning("{0}", ShardNameCheck.Describe(settings.Name, region));
        var mine = new Lazy<RunningGroup>(() => RunningGroup.Start(this, settings, stateMachine, effects));
        var running = _running.GetOrAdd(settings.Name, mine);
        try
        {
            running.Value.ThrowIfConflicting(settings, stateMachine);
            if (running == mine && _running.Count > 1)
                MessageBatcher.Of(_system).Enable(_batchActor);
            if (stateMachine is not null && settings is { FollowCluster: true, Region: "" })
                Rollout.AddGate(RestoreTarget.Of(settings), settings, settings.BootstrapExpect);
            return running.Value;
        }
        catch when (!running.IsValueCreated)
        {
            // Remove a group that failed to start, so that it can be started again.
            Names.Release(settings.Name);
            _running.TryRemove(KeyValuePair.Create(settings.Name, running));
            throw;
        }
    }
}
