using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Coordination.Barriers;
using Akka.Smr.Coordination.Caching;
using Akka.Smr.Coordination.Clients;
using Akka.Smr.Coordination.Elections;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Keys.Caching;
using Akka.Smr.Coordination.Leases;
using Akka.Smr.Coordination.Locks;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Queues;
using Akka.Smr.Coordination.Serialization;
using Akka.Smr.Coordination.Services;
using Akka.Smr.Coordination.Sessions;
using Akka.Smr.Coordination.Store;
using Akka.Smr.Coordination.WaitQueues;
using Akka.Smr.Coordination.Watches;
using Akka.Smr.Extensibility;
using Akka.Smr.Model.Settings;
using Akka.Smr.Node.Stopping;
using Akka.Smr.Runtime.Dispatchers;

namespace Akka.Smr.Coordination;

/// <summary>The entry point for cluster-wide coordination, backed by one replicated group. Thread-safe.</summary>
public sealed class Coordination : IExtension
{
    private const int ReplyOverheadBytes = 1024;

    private readonly IActorRef _sessionManager;

    private ServiceDirectory? _services;

    private SessionPool? _sessionPool;
    private RetryingKeyClient? _retryingKeys;

    /// <summary>
    /// Does not block, so that other extensions can resolve this one during their construction, and the cluster during its start-up.
    /// </summary>
    internal Coordination(ExtendedActorSystem system)
    {
        system.Settings.InjectTopLevelFallback(CoordinationSettings.Reference);
        var configured = CoordinationSettings.Create(system.Settings.Config);
        Settings = configured.Zone.Length > 0 ? configured : configured with { Zone = NodeZone.Of(system) };
        CoordinationSettings.Section.LogWarnings(system);
        new PackageSection(SmrLease.ConfigPath, SmrLease.DefaultConfiguration).LogWarnings(system);
        Time = new NodeTime(system);
        Host = system;
        LostHolders = new LostHolders(this);
        Store = StartGroup(system, Settings, Time, out var isMember);
        var hub = system.SystemActorOf(
            WatchHub.Props(Store, Settings.WatchBufferBytes).OnDispatcher(SmrDispatchers.Replicas), "smr-coordination-watches");
        Changes = new ChangeReader(Store, hub);
        var caches = system.SystemActorOf(
            CacheManager.Props(Store, Time, Settings.Cache, options => OpenSession(options)).OnDispatcher(SmrDispatchers.Replicas),
            "smr-coordination-caches");
        Keys = new KeyStore(Store, Changes, (store, keys) => new KeyCache(keys, store, Time, caches));
        _sessionManager = system.SystemActorOf(
            SessionManager.Props(Store, Time, Settings.Session).OnDispatcher(SmrDispatchers.Replicas), "smr-coordination-sessions");

        // By this phase, the users of sessions have stopped: singletons, shards and the node's cluster membership.
        ShutdownTasks.AskIn(
            CoordinatedShutdown.PhaseClusterShutdown, "smr-coordination-sessions", system, _sessionManager, CloseAllSessions.Instance);
        if (isMember)
            _ = HistoryLimitsPublisher.Publish(this);
    }

    /// <summary>The key-value store, with revisions, transactions and watches.</summary>
    public KeyStore Keys { get; }

    internal CoordinationSettings Settings { get; }

    /// <summary>The low-level store client on which the other primitives are built.</summary>
    internal StoreClient Store { get; }

    internal NodeTime Time { get; }

    internal LostHolders LostHolders { get; }

    /// <summary>The actor system that owns this extension.</summary>
    internal ExtendedActorSystem Host { get; }

    /// <summary>Reads the store's change events.</summary>
    internal ChangeReader Changes { get; }

    /// <summary>The service registry: service instances, their addresses and their health.</summary>
    public ServiceDirectory Services => LazyInitializer.EnsureInitialized(ref _services, () => new ServiceDirectory(this));

    /// <summary>The sessions used for locks and similar primitives. Each session holds one of them at a time.</summary>
    internal SessionPool SessionPool => LazyInitializer.EnsureInitialized(ref _sessionPool, () => new SessionPool(OpenSession, Time));

    /// <summary>The key client for waiters, which retries transient failures.</summary>
    internal RetryingKeyClient RetryingKeys => LazyInitializer.EnsureInitialized(ref _retryingKeys, () => new RetryingKeyClient(this));

    /// <summary>
    /// Returns the coordination service of an actor system. The first call starts it. Members of its group should start it with their actor
    /// system.
    /// </summary>
    /// <param name="system">The actor system.</param>
    /// <exception cref="ConfigurationException">A setting is invalid. The message names the key.</exception>
    public static Coordination Get(ActorSystem system) => system.WithExtension<Coordination, CoordinationProvider>();

    /// <summary>Opens a new session, which is kept alive until it is disposed.</summary>
    /// <param name="options">The session's time to live and lock delay; null for the configured defaults.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="ArgumentException">A duration is out of range.</exception>
    /// <exception cref="SmrRejectedException">The group could not be reached in time. No session was opened.</exception>
    /// <exception cref="SmrUnknownOutcomeException">The outcome is unknown. If a session was opened, it expires on its own.</exception>
    public Task<Session> OpenSession(SessionOptions? options = null, CancellationToken cancellationToken = default)
    {
        var opening = SessionOpening.Of(options ?? new SessionOptions(), Settings.Session, Store.Promise<Session>(cancellationToken));
        _sessionManager.Tell(opening, ActorRefs.NoSender);
        return opening.Opened.Task;
    }

    /// <summary>Returns a reusable double barrier, which a fixed number of parties enter together and leave together.</summary>
    /// <param name="name">The name of the barrier, shared by all parties.</param>
    /// <param name="parties">
    /// The number of parties, from 1 to <see cref="ClusterBarrier.MostParties"/>. All concurrent users must pass the same number.
    /// </param>
    /// <param name="options">
    /// Session options that determine how soon an unresponsive party is dropped; null for the configured defaults.
    /// </param>
    public ClusterBarrier Barrier(string name, int parties, SessionOptions? options = null)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(parties, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(parties, ClusterBarrier.MostParties);
        return new ClusterBarrier(this, name, parties, CreateSessionQueue(name, ".barrier/in/", options, isLock: false));
    }

    /// <summary>
    /// Returns an election that chooses one leader among its candidates. Its keys are <c>NAME/SESSION</c>, like those of <c>etcdctl elect
    /// NAME</c>.
    /// </summary>
    /// <param name="name">The name of the election, shared by all candidates and observers.</param>
    /// <param name="options">
    /// Session options that determine how soon an unresponsive leader is replaced; null for the configured defaults.
    /// </param>
    public Election Election(string name, SessionOptions? options = null) => new(this, name, CreateSessionQueue(name, "/", options));

    /// <summary>Returns a mutually exclusive lock. Its keys are <c>NAME/SESSION</c>, like those of <c>etcdctl lock NAME</c>.</summary>
    /// <param name="name">The name of the lock, shared by all of its users.</param>
    /// <param name="options">
    /// Session options that determine how soon an unresponsive holder loses the lock; null for the configured defaults.
    /// </param>
    public ClusterLock Lock(string name, SessionOptions? options = null) => new(name, CreateSessionQueue(name, "/", options));

    /// <summary>
    /// Returns a lock that can be held by many readers or by one writer. It is independent of a <see cref="Lock"/> with the same name.
    /// </summary>
    /// <param name="name">The name of the lock, shared by all of its users.</param>
    /// <param name="options">
    /// Session options that determine how soon an unresponsive holder loses the lock; null for the configured defaults.
    /// </param>
    public ClusterReadWriteLock ReadWriteLock(string name, SessionOptions? options = null) =>
        new(name, CreateSessionQueue(name, ".rw/", options));

    /// <summary>Returns a semaphore with a fixed number of permits, each of which has at most one holder at a time.</summary>
    /// <param name="name">The name of the semaphore, shared by all of its users.</param>
    /// <param name="permits">The number of permits, at least 1. All concurrent users must pass the same number.</param>
    /// <param name="options">
    /// Session options that determine how soon an unresponsive holder loses its permit; null for the configured defaults.
    /// </param>
    public ClusterSemaphore Semaphore(string name, int permits, SessionOptions? options = null)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(permits, 1);
        return new ClusterSemaphore(this, name, permits, CreateSessionQueue(name, ".permits/line/", options));
    }

    /// <summary>Returns a work queue. Each item is processed by one consumer at a time until it is completed.</summary>
    /// <param name="name">The name of the queue, shared by all of its users.</param>
    /// <param name="options">
    /// Session options that determine how soon the item of an unresponsive consumer is redelivered; null for the configured defaults.
    /// </param>
    public ClusterQueue Queue(string name, SessionOptions? options = null) =>
        new(this, name, CreateSessionQueue(name, ".takers/", options, isLock: false));

    private static StoreClient StartGroup(ExtendedActorSystem system, CoordinationSettings settings, NodeTime time, out bool isMember)
    {
        // A watch or a lock's waiter on a follower sees a change only when it learns of the commit. Without any delay, a caller that writes
        // continuously would cause further messages for each write.
        var group = new PackageGroup(system, settings.Group, configured =>
            PackageGroup.LimitCommitNewsDelay(system, configured, TimeSpan.FromMilliseconds(1)) with
            {
                Zone = settings.Zone,
                AccessChanges = StoreSerializer.AccessChanges,
            });
        isMember = group.Start(Props.Create<CoordinationMachine>(), CoordinationSettings.HostedAs, settings.HasReplica);

        // A reply has the same size limit as a command.
        var answerBytes = group.MaxMessageBytes - ReplyOverheadBytes;
        return new StoreClient(group, time, Math.Clamp(answerBytes, 1, LargeValues.MaxPageBytes))
        {
            MaxEntryBytes = answerBytes,
            TransactionReplyBytes = Math.Max(settings.MaxTransactionReplyBytes, answerBytes),
        };
    }

    private SessionQueue CreateSessionQueue(string name, string kind, SessionOptions? options, bool isLock = true)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return new SessionQueue(this, name + kind, options, isLock);
    }
}
