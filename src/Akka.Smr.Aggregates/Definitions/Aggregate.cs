using System.Buffers;
using Akka.Actor;
using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates;

/// <summary>
/// An event-sourced aggregate: an order, an account, a game. There is one for each id that somebody speaks to, alive on several nodes. It is
/// declared in the constructor:
/// <code>
/// public sealed class Order : Aggregate&lt;OrderState&gt;
/// {
///     public Order()
///     {
///         Command&lt;Place&gt;((state, c) => state.Placed ? Refuse("placed already") : Persist(new Placed(c.Lines)).Reply(s => new Accepted(s.Total)));
///         Event&lt;Placed&gt;((state, e) => state with { Placed = true, Total = e.Lines.Sum(l => l.Price) });
///         Query&lt;GetTotal&gt;(state => state.Total);
///     }
/// }
/// </code>
/// </summary>
/// <remarks>
/// <para>
/// The class is made once for all aggregates of a shard: what belongs to one of them stands in its state, and never in a field. Handlers do the same on
/// every replica: no clocks, no chance, no I/O, no order of a <c>Dictionary</c>. Use <see cref="AggregateBase.Apply"/>,
/// <see cref="AggregateBase.Timers"/> and <see cref="AggregateBase.Effects"/>.
/// </para>
/// <para>
/// A command that is refused, or whose handler throws, changes nothing and costs no more than a reply; the caller gets the sentence. That holds as
/// long as nothing that belongs to a state or an event is ever changed: make them of records and immutable collections.
/// </para>
/// </remarks>
/// <typeparam name="TState">The state of one aggregate. It becomes bytes, and is made of them again.</typeparam>
public abstract class Aggregate<TState> : AggregateBase
{
    // Of the aggregate whose turn it is.
    private TState _state;

    /// <summary>
    /// An aggregate begins with a state of default values: zero, false, null where null may be, and what the constructor of
    /// <typeparamref name="TState"/> says itself. Only an actor system creates actors.
    /// </summary>
    /// <exception cref="InvalidOperationException">A value that may not be null has no default: give the first state to the other constructor.</exception>
    protected Aggregate()
        : this(InitialState.Of<TState>())
    {
    }

    /// <summary>Only an actor system creates actors.</summary>
    /// <param name="initial">The state before the first event.</param>
    protected Aggregate(TState initial)
        : base(new AggregateDefinition(typeof(TState), initial)) => _state = initial;

    internal sealed override object? State
    {
        get => _state;
        set => _state = (TState)value!;
    }

    /// <summary>
    /// Declares what is decided on a command of this type: <see cref="Persist"/>, <see cref="Refuse"/> or <see cref="Reply"/>. Commands and queries are
    /// looked up by type in the order of declaration; the first that a message is an instance of decides.
    /// </summary>
    protected void Command<T>(Func<TState, T, Decision<TState>> decide)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(decide);
        Definition.Declare(new Handler<T>(command => decide(_state, command), isQuery: false));
    }

    /// <summary>Declares the state that follows an event of this type. It is called once for each event, and must not refuse it.</summary>
    protected void Event<T>(Func<TState, T, TState> apply)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(apply);
        Definition.Declare(new EventHandling<T>(happened => _state = apply(_state, happened)));
    }

    /// <summary>Declares what a query of this type answers. Of an aggregate that nobody has spoken to it sees the first state.</summary>
    protected void Query<T>(Func<TState, T, object?> answer)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(answer);
        Definition.Declare(new Handler<T>(query => answer(_state, query), isQuery: true));
    }

    /// <inheritdoc cref="Query{T}(Func{TState, T, object?})" />
    protected void Query<T>(Func<TState, object?> answer)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(answer);
        Query<T>((state, _) => answer(state));
    }

    /// <summary>Events have happened, in this order. They are applied to the state, and told to whoever follows the events, or none of them is.</summary>
    /// <param name="events">One or more, each of a type that is declared by <see cref="Event{T}"/>.</param>
    protected static Decision<TState> Persist(params IEnumerable<object> events)
    {
        ArgumentNullException.ThrowIfNull(events);
        object[] happened = [.. events];
        return happened.Length > 0 && !happened.Contains(null)
            ? new Decision<TState> { Events = happened }
            : throw new InvalidOperationException("Persist is given the events that have happened, none of them null. If nothing has, return a Reply.");
    }

    /// <summary>Nothing has happened, and this is the answer; it may be null.</summary>
    protected static Decision<TState> Reply(object? reply) => new Decision<TState>().Reply(reply);

    /// <summary>The command is refused: the caller gets the reason as a failure. In a query it may be returned as well.</summary>
    /// <param name="reason">A sentence for the caller; of more than 1024 characters, the first.</param>
    protected static Decision<TState> Refuse(string reason)
    {
        ArgumentException.ThrowIfNullOrEmpty(reason);
        return new Decision<TState> { Refusal = reason };
    }

    /// <summary>
    /// Declares what the version before this one was, and how the state of one aggregate becomes this one's; see <see cref="StateMachineVersionAttribute"/>, which
    /// this class must bear. That happens when the aggregate is next spoken to, or goes into a snapshot. The class from before can go as soon as no
    /// log and no snapshot is left from its time.
    /// </summary>
    /// <param name="before">Makes the aggregate of the version before, as in <c>Props.Create&lt;OrderV1&gt;()</c>.</param>
    /// <param name="take">Is given a state of the version before, and returns the same in this one.</param>
    protected void Upgrade<TOld>(Props before, Func<TOld, TState> take)
    {
        ArgumentNullException.ThrowIfNull(before);
        ArgumentNullException.ThrowIfNull(take);
        Definition.Declare(new StateUpgrade(before, typeof(TOld), old => take((TOld)old!)));
    }

    /// <summary>
    /// Declares a canonical form of the state, so that the group's digest covers it: the same bytes for the same state on every replica, however it came to be.
    /// So collections without an order of their own must be sorted.
    /// </summary>
    protected void Digest(Action<TState, IBufferWriter<byte>> write)
    {
        ArgumentNullException.ThrowIfNull(write);
        Definition.Declare((state, destination) => write((TState)state!, destination));
    }
}
