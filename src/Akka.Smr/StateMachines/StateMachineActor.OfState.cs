using System.Buffers;
using Akka.Actor;
using Akka.Smr.Protocol.Records;

namespace Akka.Smr.StateMachines;

/// <summary>
/// A replicated actor like <see cref="StateMachineActor"/>, whose handlers return a new state instead of mutating it.
/// </summary>
/// <example>
/// <code>
/// public sealed class Counter : StateMachineActor&lt;long&gt;
/// {
///     public Counter() : base(0)
///     {
///         Command&lt;Add&gt;((sum, add) => (sum + add.Number, sum + add.Number));
///         Query&lt;Get&gt;((sum, _) => sum);
///         Snapshot(sum => sum, sum => sum);
///     }
/// }
/// </code>
/// </example>
/// <remarks>
/// An exception in a handler needs no rollback, because the new state is simply never adopted. This holds only if no part of a state is
/// ever mutated, so build states from records and immutable collections.
/// </remarks>
/// <typeparam name="TState">The state. Values of it must be immutable.</typeparam>
public abstract class StateMachineActor<TState> : StateMachineBase
{
    private readonly Cell _cell;

    /// <summary>Initializes the state machine. Only an actor system can create an instance.</summary>
    /// <param name="initial">The state before the first command.</param>
    protected StateMachineActor(TState initial)
        : this(new Cell(initial))
    {
    }

    private StateMachineActor(Cell cell)
        : base(new MachineDefinition { Accept = cell.Accept })
    {
        _cell = cell;
        Definition.Add(
            new Handler<FeedCommand>(
                feedCommand => cell.Propose((cell.State, Definition.ScheduledWork.ExecuteFeedCommand(feedCommand))), isQuery: false));
    }

    /// <summary>
    /// Declares the handler of a command type. It returns the next state and the reply, which may be null. If the reply is
    /// <see cref="StateMachineBase.Fail(string)"/>, the state is unchanged.
    /// </summary>
    protected void Command<T>(Func<TState, T, (TState Next, object? Reply)> handler)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(handler);
        Definition.Add(new Handler<T>(command => _cell.Propose(handler(_cell.State, command)), isQuery: false));
    }

    /// <summary>
    /// Declares a command handler whose expensive part may run on another thread and before the commit; see
    /// <see cref="GroupSettings.ComputeThreads"/>. The outcome is always that of running the steps in turn.
    /// </summary>
    /// <param name="compute">A static, pure function. It may run twice, or for a command that is never applied.</param>
    /// <param name="apply">An ordinary command handler that also receives the result.</param>
    /// <exception cref="ArgumentException"><paramref name="compute"/> captures a variable or an object.</exception>
    protected void Command<T, TResult>(Func<T, TResult> compute, Func<TState, T, TResult, (TState Next, object? Reply)> apply)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(apply);
        Definition.Add(SplitHandler.Of(compute, (command, result) => _cell.Propose(apply(_cell.State, command, result))));
    }

    /// <summary>Declares the handler of a query type.</summary>
    protected void Query<T>(Func<TState, T, object?> handler)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(handler);
        Definition.Add(new ApplicationQuery<T>(query => handler(_cell.State, query)));
    }

    /// <summary>Declares a snapshot that consists of one object. The group waits while the object is serialized.</summary>
    protected void Snapshot<T>(Func<TState, T> take, Func<T, TState> restore)
    {
        ArgumentNullException.ThrowIfNull(take);
        ArgumentNullException.ThrowIfNull(restore);
        Definition.Declare(new WholeSnapshot<T>(() => take(_cell.State), saved => _cell.State = restore(saved)));
    }

    /// <summary>
    /// Declares a snapshot that consists of parts. Commands run between the parts. Parts that could change, such as arrays, are hashed
    /// first. If one does change, the snapshot is abandoned, and commands wait for later snapshots.
    /// </summary>
    /// <param name="take">Returns the parts of a state.</param>
    /// <param name="empty">The state to which parts are added.</param>
    /// <param name="add">Adds a part. The parts come in the order in which they were taken.</param>
    protected void Snapshot<TPart>(Func<TState, IEnumerable<TPart>> take, TState empty, Func<TState, TPart, TState> add) =>
        Snapshot(take, empty, add, isStable: false);

    /// <summary>Declares a snapshot that consists of parts, and whether commands may always run between them.</summary>
    /// <param name="take">Returns the parts of a state.</param>
    /// <param name="empty">The state to which parts are added.</param>
    /// <param name="add">Adds a part.</param>
    /// <param name="isStable">
    /// True guarantees that no later command changes the returned sequence or anything in its parts. If one does, the snapshot includes
    /// that command, and a restore applies it twice without an error.
    /// </param>
    protected void Snapshot<TPart>(Func<TState, IEnumerable<TPart>> take, TState empty, Func<TState, TPart, TState> add, bool isStable)
    {
        ArgumentNullException.ThrowIfNull(take);
        ArgumentNullException.ThrowIfNull(add);
        Definition.Declare(new SnapshotInParts<TPart>(
            () => take(_cell.State), () => _cell.State = empty, part => _cell.State = add(_cell.State, part))
        {
            IsStable = isStable,
        });
    }

    /// <summary>
    /// Declares the previous version of the state machine and how to convert its state. The conversion runs once, at the log entry at which
    /// the group switches to this version. Earlier entries are run by the previous class. You can remove the declaration once no log or
    /// snapshot of the previous version remains.
    /// </summary>
    /// <param name="before">Creates the state machine of the previous version, as in <c>Props.Create&lt;AccountV1&gt;()</c>.</param>
    /// <param name="add">
    /// Receives the state so far, starting with the initial state, and what the previous version's <c>Snapshot</c> takes: one object, or
    /// each part in turn. Returns the next state.
    /// </param>
    protected void Upgrade<TOld>(Props before, Func<TState, TOld, TState> add)
    {
        ArgumentNullException.ThrowIfNull(before);
        ArgumentNullException.ThrowIfNull(add);
        Definition.Declare(new DeclaredUpgrade(before, part => _cell.State = add(_cell.State, (TOld)part!)));
    }

    /// <summary>
    /// Declares a canonical form of the state, from which a digest is computed. Equal states must yield equal bytes on every replica,
    /// regardless of their history, so sort unordered collections.
    /// </summary>
    protected void Digest(Action<TState, IBufferWriter<byte>> write)
    {
        ArgumentNullException.ThrowIfNull(write);
        DeclareDigest(destination => write(_cell.State, destination));
    }

    /// <inheritdoc cref="MachineDefinition.OnSuccession" />
    private protected void DeclareSuccession(Func<TState, Succession, TState> adjust) =>
        Definition.OnSuccession += succession => _cell.State = adjust(_cell.State, succession);

    /// <summary>Declares the size of a package's state; see <see cref="MeasuredState"/>.</summary>
    private protected void DeclareSize(string name, string remedy, Func<TState, long> measure) =>
        Definition.MeasuredState = new MeasuredState(name, remedy, () => measure(_cell.State));

    /// <summary>Holds the current state, and the next state, which is adopted once the reply has been serialized.</summary>
    private sealed class Cell(TState initial)
    {
        private TState _next = initial;

        public TState State { get; set; } = initial;

        public object? Propose((TState Next, object? Reply) result)
        {
            _next = result.Next;
            return result.Reply;
        }

        public void Accept() => State = _next;
    }
}
