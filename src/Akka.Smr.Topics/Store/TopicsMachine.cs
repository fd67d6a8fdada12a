using Akka.Actor;
using Akka.Smr.StateMachines;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;
using Akka.Smr.Topics.Store.Groups;
using Akka.Smr.Topics.Store.Transactions;

namespace Akka.Smr.Topics.Store;

/// <summary>
/// All topics, producers and consumer groups of one group, as a replicated actor. It passes the messages of topics.proto to the classes
/// that store and read the rows.
/// </summary>
internal sealed class TopicsMachine : TableStateMachine
{
    /// <summary>Called by the actor system.</summary>
    public TopicsMachine()
        : this(Limits.Groups)
    {
    }

    /// <summary>Lets a test reach the limit of consumer groups.</summary>
    public TopicsMachine(int maxGroups)
    {
        // The log cannot be read without this package's serializer, and the extension may not have been started on this node.
        if (!ActorBase.Context.System.Settings.Config.HasPath("akka.actor.serializers.smr-topics"))
            ActorBase.Context.System.Settings.InjectTopLevelFallback(TopicsSettings.Reference);

        var api = new StateMachineApi(this);
        var tables = DeclareTables(new RecentChanges(Apply, api));
        var producers = new ProducerTable(tables, Apply);
        var compactor = new Compactor(tables, () => api.CommandHas(Feature.KeptLastRecord), () => Log);
        var cleaner = new Cleaner(tables, Timers, compactor, producers);
        var settings = new SettingsTable(tables, api);
        var catalog = new TopicCatalog(tables, Apply, cleaner, settings, api);
        Command<CreateTopic>(catalog.Create);
        Command<AlterTopic>(catalog.Alter);
        Command<DeleteTopic>(catalog.Delete);
        Command<DeleteRecords>(catalog.DeleteRecords);
        Query<ListTopics>(query => query.WithStated ? settings.AddTo(catalog.List(query)) : catalog.List(query));
        Query<DescribeTopic>(catalog.Describe);

        var transactions = new TransactionTable(tables, Timers);
        var (appender, reader) = (new BatchAppender(tables, producers, transactions, cleaner), new BatchReader(tables));
        Command<InitProducer>(_ => producers.Issue());
        Command<Produce>(appender.Produce);
        Command<Clean>(_ => cleaner.Step(isBatched: api.CommandHas(Feature.BatchedCleaning)));
        Query<Fetch>(reader.Fetch);
        Query<FindTime>(reader.FindTime);

        var groups = new GroupTable(tables, Apply, Timers, api, maxGroups);
        var (coordinator, offsets) = (new GroupCoordinator(tables, groups, Apply, api), new OffsetTable(tables, groups, Apply, api));
        Command<JoinGroup>(coordinator.Join);
        Command<SyncGroup>(coordinator.Sync);
        Command<Heartbeat>(coordinator.Heartbeat);
        Command<LeaveGroup>(coordinator.Leave);
        Command<CheckGroup>(coordinator.Check);
        Command<CommitOffsets>(offsets.Commit);
        Command<BeginReading>(offsets.Begin);
        Command<DeleteGroup>(offsets.DeleteGroup);
        Command<DeleteOffsets>(offsets.Delete);
        Query<GetJoined>(query => groups.Load(query.Group).JoinReply(query.Member, query.Instance));
        Query<GetSynced>(query => groups.Load(query.Group).SyncReply(query.Member, query.Generation, query.Instance));
        Query<ListOffsets>(offsets.List);
        Query<ListGroups>(groups.List);
        Query<DescribeGroup>(groups.Describe);

        var conditional = new ConditionalAppender(tables, Apply, appender, offsets);
        Command<AppendProcessed>(conditional.AppendProcessed);
        Command<AppendEvents>(conditional.AppendEvents);
        Query<GetSource>(conditional.StateOf);
        Query<ListOutputs>(conditional.OutputsOf);

        var transactional = new TransactionCoordinator(tables, Apply, transactions, producers, offsets, cleaner);
        Command<InitTransactions>(transactional.Init);
        Command<AddToTransaction>(transactional.Add);
        Command<ProduceTransactional>(command => appender.Produce(command.Produce));
        Command<StageOffsets>(transactional.Stage);
        Command<EndTransaction>(transactional.End);
        Command<AbortTransaction>(transactional.Abort);
        Command<ExpireTransactions>(_ => transactional.Expire());
        Query<ListTransactions>(transactions.List);

        api.DeclareSuccession(succession => TopicsSuccession.Adjust(tables, succession));
    }

    private TopicTables DeclareTables(RecentChanges changes) => new(Apply, changes)
    {
        Meta = Table<string, byte[]>("meta"),
        Topics = Table<string, byte[]>("topics"),
        Deleted = Table<string, long>("deleted"),
        Partitions = Table<(long, int), byte[]>("partitions"),
        Batches = Table<(long, int, long), byte[]>("batches"),
        Spans = Table<(long, int, long), long>("spans"),
        Keys = Table<(long, int, byte[]), byte[]>("keys"),
        Tombstones = Table<(long, int, long), long>("tombstones"),
        Producers = Table<(long, int, long), byte[]>("producers"),
        Due = Table<(long, string, int), byte[]>("due"),
        Groups = Table<string, byte[]>("groups"),
        Members = Table<(string, string), byte[]>("members"),
        Offsets = Table<(long, string, int), byte[]>("offsets"),
        Sources = Table<(long, string), byte[]>("sources"),
        Outputs = Table<(string, string), byte[]>("outputs"),
        Transactions = Table<string, byte[]>("transactions"),
        Open = Table<string, byte[]>("open"),
        Deadlines = Table<(long, string), byte[]>("deadlines"),
        Parts = Table<(long, int, long), byte[]>("parts"),
        Aborted = Table<(long, int, long), byte[]>("aborted"),
        Pending = Table<(string, long, string), byte[]>("pending"),
    };
}
