using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Types;

namespace Akka.Smr.Aggregates;

/// <summary>
/// An event-sourced aggregate, such as an order, an account or a game. One exists for each id that receives a message, replicated on
/// several nodes. Declare its handlers in the constructor.
/// </summary>
/// <example>
/// <code>
/// public sealed class Order : Aggregate&lt;OrderState&gt;
/// {
///     public Order()
///     {
///         Command&lt;Place&gt;((state, c) => state.Placed
///             ? Refuse("placed already")
///             : Persist(new Placed(c.Lines)).Reply(s => new Accepted(s.Total)));
///         Event&lt;Placed&gt;((state, e) => state with { Placed = true, Total = e.Lines.Sum(l => l.Price) });
///         Query&lt;GetTotal&gt;(state => state.Total);
///     }
/// }
/// </code>
/// </example>
/// <remarks>
/// <para>
/// The shard's leader runs a command handler, and replicates its decision: events, timers, effects and reply. A command handler may
/// therefore use clocks, random numbers and injected services, and may change with any deployment. It may run more than once for a command,
/// or without its decision being committed, so changes to other systems belong in <see cref="AggregateBase.Effects"/>.
/// </para>
/// <para>
/// Event handlers run on every replica and again after a restart. They must be deterministic: no clocks, random numbers, I/O or
/// <c>Dictionary</c> iteration order. Only they change the stored state. A command handler may apply its events to its own copy first.
/// </para>
/// <para>
/// One instance of the class serves all aggregates of a shard, so keep an aggregate's data in its state, never in a field. A command that
/// is refused, or whose handler throws, changes nothing. Mutable state is copied for every handler, so prefer records and immutable
/// collections.
/// </para>
/// </remarks>
/// <typeparam name="TState">The state of one aggregate. It must be serializable.</typeparam>
public abstract class Aggregate<TState> : AggregateBase
{
    // The state of the current aggregate.
    private TState _state;

    /// <summary>
    /// Starts each aggregate with a state of default values: zero, false, null for nullable members, and the defaults of the constructor of
    /// <typeparamref name="TState"/>. Only an actor system can create an instance.
    /// </summary>
    /// <exception cref="InvalidOperationException">
    /// A non-nullable member has no default value. Pass the initial state to the other constructor.
    /// </exception>
    protected Aggregate()
        : this(InitialState.Of<TState>())
    {
    }

    /// <summary>Starts each aggregate with the given state. Only an actor system can create an instance.</summary>
    /// <param name="initial">The state before the first event.</param>
    protected Aggregate(TState initial)
        : base(new AggregateDefinition(typeof(TState), initial)) => _state = initial;

    internal sealed override object? State
    {
        get => _state;
        set => _state = (TState)value!;
    }

    /// <summary>
    /// Declares the handler for commands of this type. It returns <see cref="Persist"/>, <c>Refuse</c> or <see cref="Reply"/>.
    /// Command and query handlers are matched by type in declaration order, and the first match is used.
    /// </summary>
    protected void Command<T>(Func<TState, T, Decision<TState>> decide)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(decide);
        Definition.Declare(new Handler<T>(command => decide(_state, command), isQuery: false));
    }

    /// <summary>
    /// Declares a command handler that may await before it decides, for example another actor or a database. Later commands of the same
    /// aggregate wait for it. Other aggregates and all queries continue.
    /// </summary>
    /// <remarks>
    /// The handler gets committed state. After <c>command-async-timeout</c> its token is cancelled and the command fails. The token is also
    /// cancelled when the leader changes, and the next leader runs the handler again. Handlers of different aggregates run concurrently, so
    /// the services that they share must be thread-safe.
    /// </remarks>
    protected void CommandAsync<T>(Func<TState, T, CancellationToken, Task<Decision<TState>>> decide)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(decide);
        Definition.Declare(new AsyncHandler(
            typeof(T), async (state, command, token) =>
                decide((TState)state!, UnionType.Cast<T>(command), token) is { } task ? await task.ConfigureAwait(false) : null));
    }

    /// <inheritdoc cref="CommandAsync{T}(Func{TState, T, CancellationToken, Task{Decision{TState}}})" />
    protected void CommandAsync<T>(Func<TState, T, Task<Decision<TState>>> decide)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(decide);
        CommandAsync<T>((state, command, _) => decide(state, command));
    }

    /// <summary>
    /// Declares how an event of this type changes the state. The handler must be deterministic, and must not refuse the event.
    /// </summary>
    protected void Event<T>(Func<TState, T, TState> apply)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(apply);
        Definition.Declare(new EventHandling<T>(@event => _state = apply(_state, @event)));
    }

    /// <summary>
    /// Declares the handler for queries of this type. For an aggregate that does not exist yet, it receives the initial state.
    /// </summary>
    protected void Query<T>(Func<TState, T, object?> answer)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(answer);
        Definition.Declare(new ApplicationQuery<T>(query => answer(_state, query)));
    }

    /// <inheritdoc cref="Query{T}(Func{TState, T, object?})" />
    protected void Query<T>(Func<TState, object?> answer)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(answer);
        Query<T>((state, _) => answer(state));
    }

    /// <summary>
    /// Persists events in the given order. Either all of them are applied to the state and published to event readers, or none.
    /// </summary>
    /// <param name="events">The events, each of a type declared with <see cref="Event{T}"/>. Without any, the state stays as it is.</param>
    protected static Decision<TState> Persist(params IEnumerable<object> events)
    {
        ArgumentNullException.ThrowIfNull(events);
        object[] listed = [.. events];
        return listed.Contains(null)
            ? throw new InvalidOperationException("An event that is passed to Persist is null. Leave it out.")
            : new Decision<TState> { Events = listed, IsEmptyPersist = listed.Length == 0 };
    }

    /// <summary>Replies without persisting an event. The reply may be null.</summary>
    protected static Decision<TState> Reply(object? reply) => new Decision<TState>().Reply(reply);

    /// <summary>Refuses the command: the caller receives the reason as a failure. A query handler may return this too.</summary>
    /// <param name="reason">The message for the caller. It is truncated to 1024 characters.</param>
    protected static Decision<TState> Refuse(string reason)
    {
        ArgumentException.ThrowIfNullOrEmpty(reason);
        return new Decision<TState> { Refusal = new CommandFailure(reason) };
    }

    /// <summary>
    /// Like <see cref="Refuse(string)"/>, with an object that the caller gets as <c>RefusalValue</c>. It is serialized like a reply, to at
    /// most 12 KiB.
    /// </summary>
    /// <param name="value">Describes the refusal, such as a record or an enum value.</param>
    /// <param name="reason">The message for the caller. By default, the name of the value's type, or of the enum value.</param>
    [SuppressMessage("Performance", "CA1822", Justification = "Applications call it as this.Refuse(value).")]
    protected Decision<TState> Refuse(object value, string? reason = null) => new() { Refusal = CommandFailure.Of(value, reason) };

    /// <summary>
    /// Declares the previous version of the aggregate and how to convert its state. This class must have a
    /// <see cref="StateMachineVersionAttribute"/>. A state is converted when its aggregate next receives a message or is written to a
    /// snapshot. The old class can be deleted once no log or snapshot of its version remains.
    /// </summary>
    /// <param name="before">Creates the previous version of the aggregate, for example <c>Props.Create&lt;OrderV1&gt;()</c>.</param>
    /// <param name="take">Converts a state of the previous version to this version.</param>
    protected void Upgrade<TOld>(Props before, Func<TOld, TState> take)
    {
        ArgumentNullException.ThrowIfNull(before);
        ArgumentNullException.ThrowIfNull(take);
        Definition.Declare(new StateUpgrade(before, typeof(TOld), old => take((TOld)old!)));
    }

    /// <summary>
    /// Declares a canonical encoding of the state, so that the group's digest covers it. Equal states must produce equal bytes on every
    /// replica, however they were reached, so sort unordered collections.
    /// </summary>
    protected void Digest(Action<TState, IBufferWriter<byte>> write)
    {
        ArgumentNullException.ThrowIfNull(write);
        Definition.Declare((state, destination) => write((TState)state!, destination));
    }
}
