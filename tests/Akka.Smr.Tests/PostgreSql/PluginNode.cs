using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.PostgreSql;
using Akka.Smr.Storage.Slots;

namespace Akka.Smr.Tests.PostgreSql;

/// <summary>An actor system with the application's plugins and the instances of one group. No replica runs.</summary>
internal sealed class PluginNode : IAsyncDisposable
{
    public PluginNode(Config config, string settings = "", Setup? setup = null, string group = "accounts")
    {
        var all = ConfigurationFactory.ParseString($"{settings}\nakka.loglevel = OFF\nakka.stdout-loglevel = OFF").WithFallback(config);
        var setups = ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(all));
        System = (ExtendedActorSystem)ActorSystem.Create("shop", setup is null ? setups : setups.And(setup));
        Persistence.Persistence.Instance.Apply(System);
        Settings = PluginInstances.DeclareAndValidate(System, new GroupSettings { Name = group, AllowVolatileJournal = true });
    }

    public ExtendedActorSystem System { get; }

    /// <summary>The group, with the ids of its instances.</summary>
    public GroupSettings Settings { get; }

    /// <summary>The group's instances.</summary>
    public PluginClient Group => new(System, Settings.JournalPluginId, Settings.SnapshotPluginId);

    /// <summary>The journal of the group's slots.</summary>
    public PluginClient Slots => new(System, SlotJournal.Declare(System, Settings).JournalPluginId, Settings.SnapshotPluginId);

    /// <summary>The application's plugins, with which releases before 2.0.0 have stored groups too.</summary>
    public PluginClient Stock => new(System, "", "");

    public ISlotDatabase OpenSlotDatabase() =>
        new PostgreSqlSlotDatabase(System, Settings, SlotJournal.Declare(System, Settings).JournalPluginId);

    /// <summary>Returns the journal's database, with connections that are kept for this long.</summary>
    public PostgreSqlDatabase WithLeases(TimeSpan duration)
    {
        var connector = PostgreSqlStorage.Of(System).Journal(Settings.JournalPluginId)!.Database.Connector;
        return new PostgreSqlDatabase(new PostgreSqlSessions(connector, duration), Polling.DefaultTimeout);
    }

    public async ValueTask DisposeAsync() => await System.Terminate();
}

/// <summary>Speaks Akka.Persistence's protocol with a journal and a snapshot store. A failure is thrown.</summary>
internal sealed class PluginClient(ExtendedActorSystem system, string journalId, string storeId)
{
    public IActorRef Journal => Persistence.Persistence.Instance.Apply(system).JournalFor(journalId);

    private IActorRef Store => Persistence.Persistence.Instance.Apply(system).SnapshotStoreFor(storeId);

    /// <summary>Appends events atomically, each with its number as the only byte.</summary>
    public Task Append(string id, params int[] numbers) =>
        Append(id, [.. numbers.Select(static number => ((long)number, (object)new[] { (byte)number }))]);

    public Task Append(string id, (long Number, object Payload)[] events)
    {
        var write = new AtomicWrite([.. events.Select(one => new Persistent(one.Payload, one.Number, id, writerGuid: "writer"))]);
        return Ask<WriteMessageSuccess>(Journal, replyTo => new WriteMessages([write], replyTo, 1));
    }

    public Task Delete(string id, long upTo) =>
        Ask<DeleteMessagesSuccess>(Journal, replyTo => new DeleteMessagesTo(id, upTo, replyTo));

    public async Task<(List<IPersistentRepresentation> Events, long Highest)> Replay(
        string id, long from = 1, long to = long.MaxValue, long max = long.MaxValue)
    {
        var replies = await Ask<RecoverySuccess>(Journal, replyTo => new ReplayMessages(from, to, max, id, replyTo));
        var events = replies.OfType<ReplayedMessage>().Select(static one => one.Persistent);
        return ([.. events], ((RecoverySuccess)replies[^1]).HighestSequenceNr);
    }

    /// <summary>Returns the numbers of the events, and the highest number, as in "2 3 of 3".</summary>
    public async Task<string> Numbers(string id, long from = 1, long to = long.MaxValue, long max = long.MaxValue)
    {
        var (events, highest) = await Replay(id, from, to, max);
        return $"{string.Join(' ', events.Select(static one => one.SequenceNr))} of {highest}";
    }

    public Task Save(string id, long number, object snapshot, DateTime time = default) =>
        Ask<SaveSnapshotSuccess>(Store, _ => new SaveSnapshot(new SnapshotMetadata(id, number, time), snapshot));

    public async Task<SelectedSnapshot?> Load(string id, SnapshotSelectionCriteria? criteria = null, long upTo = long.MaxValue)
    {
        var request = new LoadSnapshot(id, criteria ?? SnapshotSelectionCriteria.Latest, upTo);
        return ((LoadSnapshotResult)(await Ask<LoadSnapshotResult>(Store, _ => request))[^1]).Snapshot;
    }

    public Task DeleteSnapshot(SnapshotMetadata one) => Ask<DeleteSnapshotSuccess>(Store, _ => new DeleteSnapshot(one));

    public Task DeleteSnapshots(string id, SnapshotSelectionCriteria criteria) =>
        Ask<DeleteSnapshotsSuccess>(Store, _ => new DeleteSnapshots(id, criteria));

    private Task<List<object>> Ask<TLast>(IActorRef plugin, Func<IActorRef, object> request)
    {
        var replies = new Replies(system, static reply => reply is TLast);
        plugin.Tell(request(replies), replies);
        return replies.All.Task.WaitAsync(Polling.DefaultTimeout);
    }

    private sealed class Replies(ExtendedActorSystem system, Predicate<object> isLast) : MinimalActorRef
    {
        private readonly List<object> _received = [];

        public TaskCompletionSource<List<object>> All { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override ActorPath Path { get; } = system.Provider.TempPath();

        public override IActorRefProvider Provider => system.Provider;

        protected override void TellInternal(object message, IActorRef sender)
        {
            if (All.Task.IsCompleted)
                return;
            _received.Add(message);
            if (message.GetType().GetProperty("Cause")?.GetValue(message) is Exception cause)
                All.TrySetException(cause is AggregateException several ? several.Flatten().InnerException! : cause);
            else if (isLast(message))
                All.TrySetResult(_received);
        }
    }
}
