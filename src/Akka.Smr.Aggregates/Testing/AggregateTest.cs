using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Aggregates.Regions.Calls;
using Akka.Smr.Aggregates.Regions.Transactions;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.Calls;
using Akka.Smr.Clients;
using Akka.Smr.Fidelity;
using Akka.Smr.Runtime.Names;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Testing;

/// <summary>
/// Tests one aggregate synchronously, without a cluster.
/// </summary>
/// <example>
/// <code>
/// var order = AggregateTest.Of&lt;Order&gt;();
/// order.Given(new Placed(lines));
/// Assert.Equal("placed already", order.When(new Place(lines)).Refusal);
/// </code>
/// </example>
/// <remarks>
/// All commands, states, events and replies are serialized and deserialized as in a cluster, so serialization problems show up in the test.
/// Time advances only when the test advances it. Not thread-safe.
/// </remarks>
public sealed class AggregateTest
{
    private static readonly Lazy<ActorSystem> Shared = new(
        static () => ActorSystem.Create("aggregates", "akka { loglevel = ERROR, stdout-loglevel = ERROR }"));

    private readonly ActorSystem _system;
    private readonly InMemoryShard _shard;
    private readonly string _id;
    private readonly TestHistory _history;

    private AggregateTest(ActorSystem system, Props aggregate, string id)
    {
        (_system, _id) = (system, id);
        _history = new TestHistory(id, system.Serialization);
        _shard = new InMemoryShard(system, aggregate, new ShardOptions { MaxActive = 0, TriesDeterminism = false }) { Decides = true };
        if (_shard.Machine.DefinitionWarnings is [var first, ..])
            throw new InvalidOperationException(first);
    }

    /// <summary>
    /// The aggregate's effects that have no reply yet, in order. That of <c>Effects.Execute</c> is an <see cref="AggregateCall"/>.
    /// </summary>
    public IReadOnlyList<object> Calls => [.. _shard.PendingEffects().Select(static call => call.Message)];

    /// <summary>
    /// The events that the last transaction with this aggregate has persisted in it; empty if that transaction was refused.
    /// </summary>
    public IReadOnlyList<object> TransactionEvents { get; private set; } = [];

    /// <summary>The aggregate's current version, for <see cref="AggregateTransaction.Expect"/>.</summary>
    public AggregateVersion Version
    {
        get
        {
            var (reply, whyNot) = _shard.Ask(new ReadSteps([new Participant(_id, [new Step(0, StepKind.Version)])]));
            return reply is TransactionReply { Results: [var read] }
                ? read.Version
                : throw new InvalidOperationException($"The version cannot be read: {whyNot ?? (reply as TransactionReply)?.Detail}");
        }
    }

    /// <summary>Creates a test for a new aggregate.</summary>
    /// <typeparam name="TAggregate">The aggregate's class, with a parameterless constructor.</typeparam>
    /// <param name="id">The aggregate's id.</param>
    /// <param name="system">The actor system whose serializers and size limits are used; null for one without configuration.</param>
    /// <exception cref="InvalidOperationException">
    /// The constructor throws, the state fails a serialization round trip or loses content in it, the upgrade is from the wrong type, or a
    /// handler can never run.
    /// </exception>
    public static AggregateTest Of<TAggregate>(string id = "1", ActorSystem? system = null)
        where TAggregate : AggregateBase =>
        Of(Props.Create<TAggregate>(), id, system);

    /// <summary>Creates a test for a new aggregate whose constructor needs arguments.</summary>
    /// <inheritdoc cref="Of{TAggregate}(string, ActorSystem)" />
    public static AggregateTest Of(Props aggregate, string id = "1", ActorSystem? system = null)
    {
        ArgumentNullException.ThrowIfNull(aggregate);
        ArgumentException.ThrowIfNullOrEmpty(id);
        Identifiers.ThrowIfMalformed(id, "aggregate id");
        return new AggregateTest(system ?? Shared.Value, aggregate, id);
    }

    /// <summary>
    /// Describes a region for a test on several nodes, with <c>SimulatedCluster.RunRegions</c> or <c>ReplicatedSystems.StartRegions</c> of
    /// the package Akka.Smr.TestKit. The region's settings come from the configuration of that test.
    /// </summary>
    /// <typeparam name="TAggregate">The aggregate's class, with a parameterless constructor.</typeparam>
    /// <param name="name">The region's name.</param>
    /// <param name="extractor">Extracts the aggregate id from a message without an envelope; null for none.</param>
    /// <param name="effects">Creates the actor that executes effects; null for none. In a simulation, it must do no I/O.</param>
    public static TestedRegion Region<TAggregate>(string name, IMessageExtractor? extractor = null, Props? effects = null)
        where TAggregate : AggregateBase =>
        Region(name, Props.Create<TAggregate>(), extractor, effects);

    /// <summary>Like <see cref="Region{TAggregate}"/>, for an aggregate whose constructor needs arguments.</summary>
    /// <exception cref="ArgumentException">The Props do not create an aggregate.</exception>
    public static TestedRegion Region(string name, Props aggregate, IMessageExtractor? extractor = null, Props? effects = null)
    {
        ArgumentNullException.ThrowIfNull(aggregate);
        RegionSettingsValidator.CheckName(name);
        return aggregate.Type.IsAssignableTo(typeof(AggregateBase))
            ? new RegionUnderTest(name, aggregate, extractor, effects)
            : throw new ArgumentException($"{aggregate.Type} is not an aggregate: derive it from Aggregate<TState>.", nameof(aggregate));
    }

    /// <summary>Applies past events to the aggregate. Timers and effects that their handlers request are not started.</summary>
    /// <exception cref="InvalidOperationException">An event would lose content in serialization.</exception>
    public AggregateTest Given(params IEnumerable<object> events)
    {
        ArgumentNullException.ThrowIfNull(events);
        object[] happened = [.. events];
        _shard.RunAsCommand(machine => machine.ApplyGiven(_id, happened.Select(_shard.RoundTrip)));
        foreach (var @event in happened)
            _history.Add(_shard.Encode(@event), _shard.StartTime + _shard.ClusterTime);
        Check();
        return this;
    }

    /// <summary>Runs a command, or refuses it if a cluster could not send it unchanged. It waits for an asynchronous handler.</summary>
    /// <exception cref="InvalidOperationException">
    /// An event handler gives another state when it runs again, as on another replica.
    /// </exception>
    public AggregateOutcome When(object command)
    {
        ArgumentNullException.ThrowIfNull(command);
        return Outcome(_shard.TryEncode(new AggregateCommand(_id, command), region: null, out var bytes, out var rejection)
            ? Verified(() => _shard.Run(bytes))
            : (null, rejection.Detail));
    }

    /// <summary>
    /// Like <see cref="When(object)"/>, but runs the command as <see cref="AggregateClient"/> sends it, with an expected version, a key or
    /// metadata.
    /// </summary>
    /// <param name="command">The command.</param>
    /// <param name="options">The options of the call.</param>
    public AggregateOutcome When(object command, AggregateCallOptions options)
    {
        ArgumentNullException.ThrowIfNull(command);
        ArgumentNullException.ThrowIfNull(options);
        var caller = new LastResult();
        if (TypedCalls.Command(_system, region: "", _id, command, options, caller) is { Message: AggregateMessage message } call)
        {
            call.Completion.Answer(_shard.TryEncode(message.For(MessageKind.Command), region: null, out var bytes, out var rejection)
                ? _shard.ResultOf(Verified(() => _shard.Run(bytes)))
                : Results.Rejected(rejection.Reason, rejection.Detail!));
        }

        var result = TypedCalls.ResultOf<object?>(caller.Result, _system.Serialization);
        return Outcome(result.Value, result.Detail, result.Failure, result.RefusalValue);
    }

    /// <summary>Runs a query. The outcome contains the reply or refusal, and no events.</summary>
    public AggregateOutcome Ask(object query)
    {
        ArgumentNullException.ThrowIfNull(query);
        return Outcome(_shard.TryEncode(new AggregateQuery(_id, query), region: null, out var bytes, out var rejection)
            ? _shard.Ask(bytes)
            : (null, rejection.Detail));
    }

    /// <summary>Advances virtual time and fires the due timers in order.</summary>
    /// <returns>The outcome of each command that a timer ran.</returns>
    public IReadOnlyList<AggregateOutcome> AdvanceTime(TimeSpan time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        var until = _shard.ClusterTime + time;
        var outcomes = new List<AggregateOutcome>();
        while (Verified(() => _shard.RunNextTimer(until)) is { } outcome)
            outcomes.Add(Outcome(outcome));
        _shard.ClusterTime = until;
        return outcomes;
    }

    /// <summary>Replies to the first of the <see cref="Calls"/>.</summary>
    /// <inheritdoc cref="Answer(object, object)" path="/*[self::remarks or self::param[@name='answer']]" />
    /// <exception cref="InvalidOperationException">There is no pending effect.</exception>
    public AggregateOutcome Answer(object answer)
    {
        ArgumentNullException.ThrowIfNull(answer);
        return Calls is [var first, ..]
            ? Answer(first, answer)
            : throw new InvalidOperationException("There is no pending effect to answer.");
    }

    /// <summary>Replies to any of the <see cref="Calls"/>.</summary>
    /// <remarks>
    /// A <see cref="Status.Failure"/> fails the attempt, so the effect stays pending. An <see cref="EffectGivenUp"/> gives it up.
    /// </remarks>
    /// <param name="effect">The effect, or an object with the same content. Of several such effects, the first gets the answer.</param>
    /// <param name="answer">
    /// The command that the effect's handler returns. For an <see cref="AggregateCall"/>, the other aggregate's reply, or the
    /// <see cref="AggregateOutcome"/> of the command in its test. Null for no command or reply.
    /// </param>
    /// <exception cref="InvalidOperationException">The effect is not pending.</exception>
    public AggregateOutcome Answer(object effect, object? answer)
    {
        ArgumentNullException.ThrowIfNull(effect);
        var calls = Calls;
        var position = TestAnswers.PositionOf(effect, calls, _shard.Encode);
        var result = TestAnswers.ResultOf(calls[position], answer);
        return result is Status.Failure failure
            ? new AggregateOutcome([], Reply: null, failure.Cause?.Message ?? "The attempt has failed.")
            : Outcome(Verified(() => _shard.Answer(call => call.ResultOf(result), position)));
    }

    /// <summary>Answers a call of <c>Effects.Execute</c> with a refusal.</summary>
    /// <param name="call">An <see cref="AggregateCall"/> among the <see cref="Calls"/>.</param>
    /// <param name="refusal">The reason or the value that the other aggregate passes to <c>Refuse</c>.</param>
    /// <exception cref="InvalidOperationException">The call is not pending.</exception>
    public AggregateOutcome Refuse(object call, object refusal)
    {
        ArgumentNullException.ThrowIfNull(call);
        if (call is not AggregateCall)
            throw new ArgumentException($"{call.GetType().Name} is no call of Effects.Execute. Pass it to Answer instead.", nameof(call));
        var failure = refusal is string reason ? new CommandFailure(reason) : CommandFailure.Of(refusal, reason: null);
        return Answer(call, new AggregateOutcome([], Reply: null, failure.Reason) { Failure = failure.Kind, RefusalValue = failure.Value });
    }

    /// <summary>Returns the aggregate's state.</summary>
    public TState State<TState>() => (TState)_shard.Machine.StateOf(_id)!;

    /// <summary>
    /// Applies the aggregate's events so far to the initial state again, as a rebuild does, and compares the result with its state. Call it
    /// at the end of a test.
    /// </summary>
    /// <exception cref="InvalidOperationException">
    /// The states differ, or an event handler uses a value that events do not record, such as <c>Apply.NewGuid()</c>.
    /// </exception>
    public void AssertReplayable() => _history.Verify(_shard.Machine);

    private static T Verified<T>(Func<T> run)
    {
        try
        {
            return run();
        }
        catch (ResultMismatchException mismatch)
        {
            throw new InvalidOperationException(mismatch.Message, mismatch.InnerException);
        }
    }

    private AggregateOutcome Outcome((object? Reply, string? WhyNot) run)
    {
        var result = _shard.ResultOf(run);
        return Outcome(result.Value, result.Detail, result.Failure, result.RefusalValue);
    }

    private AggregateOutcome Outcome(object? reply, string? refusal, SmrFailure failure, object? value)
    {
        Check();
        var events = _shard.TakeEvents(_history.AddPublished);
        return new AggregateOutcome([.. events.Select(static happened => happened.Event)], reply, refusal)
        {
            Failure = failure,
            RefusalValue = value,
        };
    }

    private void Check()
    {
        if (_shard.Machine.PassivationFailure is LossyStateException lossy)
            throw new InvalidOperationException(lossy.Message);
        if (_shard.Machine.PassivationFailure is { } thrown)
            throw new InvalidOperationException($"The state cannot be serialized and deserialized: {thrown.Message}", thrown);
    }

    private static TransactionResult Commit(TransactionRequest request, Dictionary<AggregateAddress, AggregateTest> tests)
    {
        var participants = request.Steps.Select(static step => step.Aggregate).Concat(request.Owners()).Distinct().Select(address =>
            tests.GetValueOrDefault(address) ?? throw new InvalidOperationException(
                $"A step or a key addresses the aggregate {address}, which has no test. Pass one to AggregateTest.Transaction.")).ToList();
        var host = new InMemoryTransactionHost(participants[0]._system.Serialization, address => tests[address]._shard);
        var result = Verified(() => host.Run(request.WithKey(host.Serialization)));
        foreach (var test in participants)
            test.TransactionEvents = test.Outcome(default).Events;
        return result;
    }

    /// <summary>
    /// Begins to declare a transaction across the aggregates of some tests. It runs the same protocol as in a cluster, on the caller's
    /// thread, so the task of <see cref="AggregateTransaction.Commit"/> is already complete when it is returned. Without an
    /// idempotency key, each commit runs the steps again.
    /// </summary>
    /// <param name="aggregates">Each test, with the name of the region by which the steps address its aggregate.</param>
    /// <exception cref="ArgumentException">A test or an aggregate is listed twice, or the tests use different actor systems.</exception>
    public static AggregateTransaction Transaction(params IEnumerable<(string Region, AggregateTest Test)> aggregates)
    {
        ArgumentNullException.ThrowIfNull(aggregates);
        var tests = new Dictionary<AggregateAddress, AggregateTest>();
        foreach (var (region, test) in aggregates)
        {
            ArgumentException.ThrowIfNullOrEmpty(region, nameof(aggregates));
            ArgumentNullException.ThrowIfNull(test, nameof(aggregates));
            var address = new AggregateAddress(region, test._id);
            if (tests.ContainsValue(test) || !tests.TryAdd(address, test))
                throw new ArgumentException($"The aggregate {address} is listed twice. Give each test its own id.", nameof(aggregates));
            if (test._system != tests.Values.First()._system)
                throw new ArgumentException($"The test of {address} has another actor system. Pass the same to all.", nameof(aggregates));
        }

        return new AggregateTransaction(new TransactionRequest([]), (request, _) => Task.FromResult(Commit(request, tests)));
    }

    private sealed class LastResult : RequestCompletion
    {
        public SmrResult<object?> Result { get; private set; }

        public override void Answer(in SmrResult<object?> result) => Result = result;
    }
}
