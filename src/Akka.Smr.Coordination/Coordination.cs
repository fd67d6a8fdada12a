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
using Akka.Smr.Model.Settings;
using Akka.Smr.Node;
using Akka.Smr.Runtime;

namespace Akka.Smr.Coordination;

/// <summary>Coordination between the nodes of a cluster, kept by one of its replicated groups. Any thread may call.</summary>
public sealed partial class Coordination : IExtension
{
    private const int BytesAroundAnswers = 1024;
    private const int LargestAnswer = 1 << 20;

    private readonly IActorRef _keeper;

    /// <summary>Waits for nobody, so that other extensions can ask for it while they are being made, and the cluster while it starts.</summary>
    internal Coordination(ExtendedActorSystem system)
    {
        system.Settings.InjectTopLevelFallback(CoordinationSettings.Reference);
        Settings = CoordinationSettings.Create(system.Settings.Config);
        CoordinationSettings.LogWarnings(system);
        SettingsWarnings.Log(system, SmrLease.ConfigPath, SmrLease.DefaultConfiguration.GetValue(SmrLease.ConfigPath));
        Time = new NodeTime(system);
        Host = system;
        Store = StartGroup(system, Settings, Time, out var isMember);
        var hub = system.SystemActorOf(WatchHub.Props(Store, Settings.WatchBufferBytes).OnThreads(SmrDispatchers.Replicas), "smr-coordination-watches");
        Changes = new ChangeReader(Store, Time, hub);
        var caches = system.SystemActorOf(
            CacheManager.Props(Store, Time, Settings.Cache, options => OpenSession(options)).OnThreads(SmrDispatchers.Replicas), "smr-coordination-caches");
        Keys = new KeyStore(Store, Changes, (store, keys) => new KeyCache(keys, store, Time, caches));
        _keeper = system.SystemActorOf(SessionManager.Props(Store, Time, Settings.Session).OnThreads(SmrDispatchers.Replicas), "smr-coordination-sessions");

        // What uses sessions has stopped by then: singletons, shards, and the node's part in the cluster.
        ShutdownTasks.AskIn(CoordinatedShutdown.PhaseClusterShutdown, "smr-coordination-sessions", system, _keeper, CloseAllSessions.Instance);
        if (isMember)
            _ = HistoryLimitsPublisher.Publish(this);
    }

    /// <summary>Keys with revisions, transactions and watches.</summary>
    public KeyStore Keys { get; }

    internal CoordinationSettings Settings { get; }

    /// <summary>The store's own commands and queries, for what is built upon it.</summary>
    internal StoreClient Store { get; }

    internal NodeTime Time { get; }

    /// <summary>The actor system that it belongs to.</summary>
    internal ExtendedActorSystem Host { get; }

    /// <summary>What changes, as the store says it.</summary>
    internal ChangeReader Changes { get; }

    /// <summary>The coordination service of this actor system. The first call starts it; members of its group start it with their system.</summary>
    /// <param name="system">The actor system.</param>
    /// <exception cref="ConfigurationException">The settings make no sense; the message names the key.</exception>
    public static Coordination Get(ActorSystem system) => system.WithExtension<Coordination, CoordinationProvider>();

    /// <summary>Opens a session of its own, which is kept alive until it is disposed of.</summary>
    /// <param name="options">How long it lives without a sign of life; null for what is configured.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <exception cref="ArgumentException">A time is out of its bounds.</exception>
    /// <exception cref="SmrRejectedException">The group could not be asked in time, and there is no session.</exception>
    /// <exception cref="SmrUnknownOutcomeException">Nobody here knows. A session that there may be dies by itself.</exception>
    public Task<Session> OpenSession(SessionOptions? options = null, CancellationToken cancellationToken = default)
    {
        var opening = SessionOpening.Of(options ?? new SessionOptions(), Settings.Session, Store.Promise<Session>(cancellationToken));
        _keeper.Tell(opening, ActorRefs.NoSender);
        return opening.Opened.Task;
    }

    private static StoreClient StartGroup(ExtendedActorSystem system, CoordinationSettings settings, NodeTime time, out bool isMember)
    {
        var smr = Smr.Get(system);
        var group = GroupSettings.Create(settings.Group, system.Settings.Config) with { AnswersWhileLeaving = true };
        isMember = settings.Replica == ReplicaChoice.On || (settings.Replica == ReplicaChoice.Auto && Membership.IsMember(system, group));
        if (isMember)
            smr.Start(group, Props.Create<CoordinationMachine>());
        else
            smr.StartProxy(group);

        // An answer may be as large as a command.
        var answerBytes = NodeSettingsResolver.Complete(system, group, hostsReplica: false).MaxCommandBytes - BytesAroundAnswers;
        return new StoreClient(smr.Client(group.Name), time, Math.Clamp(answerBytes, 1, LargestAnswer))
        {
            EntryBytes = answerBytes,
            TransactionReplyBytes = Math.Max(settings.MaxTransactionReplyBytes, answerBytes),
        };
    }
}
