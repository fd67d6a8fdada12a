using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Coordination.Caching;
using Akka.Smr.Coordination.Clients;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Keys.Caching;
using Akka.Smr.Coordination.Leases;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Sessions;
using Akka.Smr.Coordination.Store;
using Akka.Smr.Coordination.Watches;
using Akka.Smr.Extensibility;
using Akka.Smr.Model.Settings;
using Akka.Smr.Node;
using Akka.Smr.Runtime;

namespace Akka.Smr.Coordination;

/// <summary>The entry point for cluster-wide coordination, backed by one replicated group. Thread-safe.</summary>
public sealed partial class Coordination : IExtension
{
    private const int ReplyOverheadBytes = 1024;
    private const int MaxPageBytes = 1 << 20;

    private readonly IActorRef _sessionManager;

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
        Store = StartGroup(system, Settings, Time, out var isMember);
        var hub = system.SystemActorOf(
            WatchHub.Props(Store, Settings.WatchBufferBytes).OnDispatcher(SmrDispatchers.Replicas), "smr-coordination-watches");
        Changes = new ChangeReader(Store, Time, hub);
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

    /// <summary>The actor system that owns this extension.</summary>
    internal ExtendedActorSystem Host { get; }

    /// <summary>Reads the store's change events.</summary>
    internal ChangeReader Changes { get; }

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

    private static StoreClient StartGroup(ExtendedActorSystem system, CoordinationSettings settings, NodeTime time, out bool isMember)
    {
        var group = new PackageGroup(system, settings.Group, configured => configured with { Zone = settings.Zone });
        isMember = group.Start(Props.Create<CoordinationMachine>(), CoordinationSettings.HostedAs, settings.HasReplica);

        // A reply has the same size limit as a command.
        var answerBytes = group.MaxMessageBytes - ReplyOverheadBytes;
        return new StoreClient(group, time, Math.Clamp(answerBytes, 1, MaxPageBytes))
        {
            MaxEntryBytes = answerBytes,
            TransactionReplyBytes = Math.Max(settings.MaxTransactionReplyBytes, answerBytes),
        };
    }
}
