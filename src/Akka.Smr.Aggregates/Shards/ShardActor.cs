using Akka.Actor;
using Akka.Event;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Aggregates.Shards.Calls;
using Akka.Smr.Aggregates.Shards.Disk;
using Akka.Smr.Aggregates.Shards.Earlier;
using Akka.Smr.Aggregates.Shards.Erasures;
using Akka.Smr.Aggregates.Shards.Keys;
using Akka.Smr.Aggregates.Shards.Stamps;
using Akka.Smr.Aggregates.Shards.Transactions;
using Akka.Smr.Extensibility;
using Akka.Smr.Fidelity;
using Akka.Smr.Replicas.Effects;
using Akka.Smr.Runtime.Names;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Watchdog;
using Akka.Smr.Values.Copies;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>The state machine that hosts the aggregates of a shard. It creates the shard's parts, and declares their handlers.</summary>
internal sealed class ShardActor : StateMachineBase
{
    private const int LogEvery = 1000;

    // The estimated size of a session's objects and name. With the default limits, a shard splits before its session table is full.
    private const int BytesPerSession = 600;

    // If one slice takes more of the time than this, no split can raise the rate by a third.
    private const double HotSliceShare = 0.75;

    private readonly LoggedCommands _commands;
    private long _passivationFailures;

    // The aggregate is constructed first, because the actor that is constructed last receives the messages.
    public ShardActor(Props aggregate, ShardOptions options)
        : this(ShardMachine.CreateAggregate(aggregate), options, new PendingAggregateUpdate())
    {
    }

    private ShardActor(AggregateBase aggregate, ShardOptions options, PendingAggregateUpdate pending)
        : base(pending.Accept)
    {
        options = options with { Upgrades = options.Upgrades ?? [] };
        var (api, definition, system) = (new StateMachineApi(this), aggregate.Definition, ((IInternalActor)this).ActorContext.System);
        api.DeclareHostedType(aggregate.GetType());
        api.Watch.Partitions = new PartitionTimer(SliceClockSetup.ClockOf(system));
        var codec = new AggregateRecordCodec(system.Serialization, definition, api)
        {
            MayHaveEarlierReplicas = () => api.MayHaveEarlierReplicas,
        };
        DefinitionWarnings = [.. Definitions.DefinitionChecks.Of(definition, codec.FindInitialLoss(aggregate.GetType()))];
        foreach (var warning in DefinitionWarnings)
            WarnOnce(aggregate, options, warning);
        var store = pending.Store = new AggregateStore(codec, options.MaxActive, OnPassivationFailed)
        {
            Table = new ShardTable(api),
            Keys = new ShardKeys(new DiskKeyRows(new KeyTable(() => api.Rows))),
            RowCodec = new RowCodec(codec, definition, api.OldestVersion, options.Upgrades),
            OmitsMembers = codec.MayHaveEarlierReplicas,
        };
        Shard = new ShardContext
        {
            Aggregate = aggregate,
            Options = options,
            Api = api,
            Apply = Apply,
            Store = store,
            Copies = new StateCopies(definition.Initial, api, new EntityStateCodec(system.Serialization, definition.StateType, api)),
            Hasher = api.HasherOf(definition.StateType, system.Serialization),
            Handovers = new HandoverParticipant(api, Apply, store, codec, options, system),
            Pending = pending,
            Serialization = system.Serialization,
        };
        api.DeclareEntity(aggregate, () => store.Count > 0);
        api.DeclareSize(
            "aggregates and their keys", "Set state = disk for the region, or add nodes.", () => store.BytesInMemory, () => store.Objects);
        api.DeclareSourceCheck(() => Shard.Handovers.IsSourceChecked);
        _commands = new LoggedCommands(Shard, Publish);
        var queries = new AggregateQueries(Shard, system);
        var (changes, steps) = DeclareDecider(system);
        var transactions = new TransactionHandlers(Shard, steps, system);

        // The aggregate's handlers are last, because a proxy uses the first matching type and an aggregate may handle any object.
        new SliceHandlers(Shard).Declare();
        new PurgeHandlers(Shard, system).Declare();
        api.Declare(new Handler<GetShardStats>(
            query => query.IsForGaps ? ShardStats.OfGaps(store.HasImportGap) : Measure(changes.Applied) with { Locks = transactions.Locks },
            isQuery: true));
        var group = Routing.RegionGroups.NameOf(options.Region, options.Number);
        api.Declare(new Handler<ListSetAsideWork>(
            query => FailedWorkKeeper.List(query, api, FailingCalls.Of(system).In(group), options.MaxReplyBytes(system)), isQuery: true));
        api.Declare(new Handler<CheckEvent>(
            query => EventLosses.Check(system.Serialization, query, definition.ImportedTypes), isQuery: true));
        api.Declare(new Handler<ListAggregates>(new AggregateLister(Shard, system).List, isQuery: true));
        transactions.Declare(_commands, queries);
        new StampQueries(Shard, steps, transactions, system).Declare();
        new DiskHandlers(Shard, Log).Declare();
        DeclareHandlers(queries, system);
        new ShardSnapshots(Shard, codec).Declare();
    }

    public ShardContext Shard { get; }

    /// <summary>The total number of aggregates and the number of active ones.</summary>
    public (long All, int Awake) Count => (Shard.Store.Count, Shard.Store.ActiveCount);

    /// <summary>See <see cref="Definitions.DefinitionChecks"/>.</summary>
    public IReadOnlyList<string> DefinitionWarnings { get; }

    /// <summary>The last passivation failure; null if there was none.</summary>
    public Exception? PassivationFailure { get; private set; }

    /// <summary>The state of an aggregate.</summary>
    public object? StateOf(string id) =>
        Shard.Store.Find(id) is { Exists: true } record ? record.State : StateCopy.Of(Shard.Definition.Initial);

    /// <inheritdoc cref="LoggedCommands.ApplyGiven" />
    public void ApplyGiven(string id, IEnumerable<object> events) => _commands.ApplyGiven(id, events);

    /// <summary>Decodes the state of every aggregate and returns their number. A restore alone leaves all of them serialized.</summary>
    public long DecodeAll()
    {
        foreach (var (id, _) in Shard.Store.InOrder())
        {
            try
            {
                Shard.Store.Find(id);
            }
            catch (Exception thrown)
            {
                throw new InvalidDataException($"Aggregate \"{Identifiers.OnOneLine(id)}\": {thrown.Message}", thrown);
            }
        }

        return Shard.Store.Count;
    }

    private void WarnOnce(AggregateBase aggregate, ShardOptions options, string warning)
    {
        if (options.LoggedWarnings.TryAdd(warning, true))
            Log.Warning("{0}: {1}", aggregate.GetType().Name, warning);
    }

    private (ChangeApplier Changes, StepRunner Steps) DeclareDecider(ActorSystem system)
    {
        var (aggregate, api, store, slices) = (Shard.Aggregate, Shard.Api, Shard.Store, Shard.Handovers);
        var serialization = system.Serialization;
        var states = new StateBuilder(aggregate, Shard.Copies, Apply, serialization)
        {
            TriesDeterminism = Shard.Options.TriesDeterminism,
            Hasher = Shard.Hasher,
            Trials = Shard.Trials,
        };
        var samples = new EventSamples(serialization);
        var erasures = new ErasureRules(api, store, slices, Apply) { Work = new ErasedWork(api, Log) };
        var commands = new ShardDecider(aggregate, states, api, Apply, store, slices, serialization, samples)
        {
            Rebuilds = new Rebuilds.RebuildDecider(Shard, states, system),
            Calls = new AggregateCallCheck(Shard.Options, system),
            Imports = Shard.Imports,
            Limit = new StateLimit(store, Shard.Hasher, Shard.Options.MaxStateBytes),
            Region = Shard.Options.Region,
            Erasures = erasures,
        };
        var changes = new ChangeApplier(
            aggregate, states, api, Apply, store, slices, serialization, samples, warning => WarnOnce(aggregate, Shard.Options, warning))
        {
            Publisher = new EventPublisher(api, store, slices, Shard.Options.Number),
            Erasures = erasures,
        };
        var steps = new StepRunner(commands, aggregate, Apply, slices, serialization, api);
        var transactions = new TransactionDecider(
            commands, changes, steps, new TransactionProtocol(steps, Apply, store, slices, Shard.Options, system),
            new TransactionApplier(changes, api, Apply, store, slices, serialization), store.Growth);
        var keys = new KeyDecider(transactions, new KeyContext(store, slices, api, Shard.Options), Apply, serialization);
        var calls = new CallDecider(keys, new FailedWorkKeeper(), Shard);
        api.DeclareDecider(new StampDecider(calls, Shard), calls);
        return (changes, steps);
    }

    private void DeclareHandlers(AggregateQueries queries, ActorSystem system)
    {
        var handlers = Shard.Definition.Handlers;
        Shard.Api.Declare(new AggregateEnvelopeHandler<AggregateCommand>(handlers, _commands.RunCommand, isQuery: false)
        {
            ImportedTypes = [.. Shard.Definition.ImportedTypes],
        });
        Shard.Api.Declare(
            new AggregateEnvelopeHandler<AggregateQuery>(handlers, query => queries.Run(query, ignoresLock: false), isQuery: true));
        Shard.Api.Declare(new AggregateEnvelopeHandler<AggregateTimer>(handlers, _commands.OnTimer, isQuery: false));
        Shard.Api.Declare(
            new AggregateEnvelopeHandler<AggregateEffectResult>(
                handlers, answer => _commands.OnEffectResult(answer.Id, answer.CreatedAtIndex, answer.Message), isQuery: false));
        Shard.Api.Declare(new GivenUpHandler(_commands.OnEffectGivenUp, Shard.Definition.IsCommand(typeof(EffectGivenUp))));
        Shard.Api.Declare(new EventSupportCheck(Shard.Definition, system.Serialization));
        Shard.Api.DeclareFeedCommands(Shard.Pending.Clear);
    }

    private ShardStats Measure(long decisions)
    {
        Shard.Handovers.Past.Evict();
        Shard.Imports.DropIdle();
        var sessions = Shard.Api.Sessions;
        var sessionBytes = sessions.ReplyBytes + ((long)sessions.Count * BytesPerSession);
        var bytes = Shard.Store.EstimateBytes() + Shard.Store.Keys.BytesInMemory + sessionBytes;
        var served = Enumerable.Range(0, Slices.Count).Count(Shard.Handovers.Serves);
        var timer = Shard.Api.Watch.Partitions!;
        return new ShardStats(served, Shard.Store.Count, bytes, _commands.Count + decisions, Apply.ClusterTime)
        {
            SessionBytes = sessionBytes,
            BusyTicks = timer.Total.Ticks,
            HasHotSlice = timer.TakeLargestShare() > HotSliceShare,
        };
    }

    private void OnPassivationFailed(string id, Exception thrown)
    {
        PassivationFailure = thrown;

        // The replica logs a loss.
        if (thrown is not LossyStateException && _passivationFailures++ % LogEvery == 0)
            Log.Warning(
                "The aggregate {0} cannot be passivated, and no snapshot can be taken, because its state cannot be serialized: {1} ({2} "
                + "times so far)", Identifiers.OnOneLine(id), thrown.Message, _passivationFailures);
    }
}
