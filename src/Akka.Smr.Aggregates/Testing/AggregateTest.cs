using Akka.Actor;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Testing;

/// <summary>
/// One aggregate in a test, without a cluster, and without anything to wait for:
/// <code>
/// var order = AggregateTest.Of&lt;Order&gt;();
/// order.Given(new Placed(lines));
/// Assert.Equal("placed already", order.When(new Place(lines)).Refusal);
/// </code>
/// </summary>
/// <remarks>
/// All that it is given, keeps and says goes through bytes on the way, as in a cluster: what does not survive that is found out. Time stands still unless the
/// test has it pass. One thread at a time may use it.
/// </remarks>
public sealed class AggregateTest
{
    private static readonly Lazy<ActorSystem> Shared = new(static () => ActorSystem.Create("aggregates", "akka { loglevel = ERROR, stdout-loglevel = ERROR }"));

    private readonly InMemoryShard _shard;
    private readonly string _id;

    private AggregateTest(ActorSystem system, Props aggregate, string id)
    {
        _id = id;
        _shard = new InMemoryShard(system, aggregate, new ShardOptions { MostAwake = 0 });
        if (_shard.Machine.Pitfalls is [var first, ..])
            throw new InvalidOperationException(first);
    }

    /// <summary>What the aggregate has asked to be done outside and has no answer to, in order.</summary>
    public IReadOnlyList<object> Calls => [.. _shard.OpenCalls().Select(static call => call.Message)];

    /// <summary>An aggregate that nobody has spoken to.</summary>
    /// <typeparam name="TAggregate">Its class, whose constructor needs no arguments.</typeparam>
    /// <param name="id">Its id.</param>
    /// <param name="system">An actor system whose serializers are used; null for one without any of yours.</param>
    /// <exception cref="InvalidOperationException">Its constructor throws, its state can't become bytes and be read again or loses a comparer by that, or its upgrade is from the wrong type.</exception>
    public static AggregateTest Of<TAggregate>(string id = "1", ActorSystem? system = null)
        where TAggregate : AggregateBase =>
        Of(Props.Create<TAggregate>(), id, system);

    /// <summary>As the other one, for an aggregate whose constructor needs arguments.</summary>
    /// <inheritdoc cref="Of{TAggregate}(string, ActorSystem)" />
    public static AggregateTest Of(Props aggregate, string id = "1", ActorSystem? system = null)
    {
        ArgumentNullException.ThrowIfNull(aggregate);
        ArgumentException.ThrowIfNullOrEmpty(id);
        return new AggregateTest(system ?? Shared.Value, aggregate, id);
    }

    /// <summary>These events have happened to it before. Timers and calls that their handlers ask for are not started.</summary>
    public AggregateTest Given(params IEnumerable<object> events)
    {
        ArgumentNullException.ThrowIfNull(events);
        object[] happened = [.. events];
        _shard.Do(machine => machine.Give(_id, happened.Select(_shard.ThroughBytes)));
        Check();
        return this;
    }

    /// <summary>Gives it a command.</summary>
    public AggregateOutcome When(object command)
    {
        ArgumentNullException.ThrowIfNull(command);
        return Outcome(_shard.Run(new AggregateCommand(_id, command)));
    }

    /// <summary>Asks it a query. A refusal is in the outcome; there are no events.</summary>
    public AggregateOutcome Ask(object query)
    {
        ArgumentNullException.ThrowIfNull(query);
        return Outcome(_shard.Ask(new AggregateQuery(_id, query)));
    }

    /// <summary>Time passes, and timers go off in their order.</summary>
    /// <returns>What has come of each command that a timer has run.</returns>
    public IReadOnlyList<AggregateOutcome> Pass(TimeSpan time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        var until = _shard.ClusterTime + time;
        var outcomes = new List<AggregateOutcome>();
        while (_shard.RunNextTimer(until) is { } outcome)
            outcomes.Add(Outcome(outcome));
        _shard.ClusterTime = until;
        return outcomes;
    }

    /// <summary>Answers the first of its <see cref="Calls"/>. That nobody does is answered by <see cref="EffectGivenUp"/>, too.</summary>
    /// <exception cref="InvalidOperationException">It has no call.</exception>
    public AggregateOutcome Answer(object answer)
    {
        ArgumentNullException.ThrowIfNull(answer);
        return Outcome(_shard.Answer(call => new AggregateAnswer(call.Id, answer, call.Born)));
    }

    /// <summary>Its state.</summary>
    public TState State<TState>() => (TState)_shard.Machine.StateOf(_id)!;

    private AggregateOutcome Outcome((object? Reply, string? WhyNot) said)
    {
        Check();
        return new AggregateOutcome([.. _shard.TakeEvents().Select(static happened => happened.Event)], said.Reply, said.WhyNot);
    }

    private void Check()
    {
        if (_shard.Machine.NotRested is { } thrown)
            throw new InvalidOperationException($"The state can't become bytes and be read again: {thrown.Message}", thrown);
    }
}
