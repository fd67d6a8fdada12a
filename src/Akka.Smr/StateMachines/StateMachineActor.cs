using System.Buffers;
using Akka.Actor;
using Akka.Smr.Protocol.Records;

namespace Akka.Smr.StateMachines;

/// <summary>
/// A replicated actor. Each member of a group runs one instance, and all instances apply the same commands in the same order, exactly once.
/// Declare the handlers in the constructor.
/// </summary>
/// <example>
/// <code>
/// public sealed class Account : StateMachineActor
/// {
///     private decimal _balance;
///
///     public Account()
///     {
///         Command&lt;Deposit&gt;(c => new Balance(_balance += c.Amount));
///         Query&lt;GetBalance&gt;(_ => new Balance(_balance));
///         Snapshot(() => new AccountState(_balance), s => _balance = s.Balance);
///     }
/// }
/// </code>
/// </example>
/// <remarks>
/// <para>
/// Exceptions. If a handler throws, every replica rolls the state back to before the command, and the caller gets the failure. A rollback
/// restores the last checkpoint, replays the commands since, and takes a new checkpoint so that the next exception does not replay them
/// again. Each exception therefore costs one restore, one replay (of at most <c>rollback-log-bytes</c> of commands, for a small state) and
/// one checkpoint.
/// </para>
/// <para>
/// Checkpoints of up to <c>rollback-checkpoint-bytes</c> are kept in memory. One is taken after every <c>rollback-log-bytes</c> of
/// commands, and the group waits for it. A larger state is read from its last stored snapshot, and all commands since are replayed. Such a
/// state machine should reject commands with <c>Fail</c> or derive from <see cref="StateMachineActor{TState}"/>.
/// Neither needs a rollback.
/// </para>
/// <para>
/// An exception that may be local to one replica (<see cref="OutOfMemoryException"/>, insufficient stack, an assembly that is missing or
/// has another version) does not fail the command. That replica stops, and the others continue. A handler must therefore limit how much it
/// allocates for a command.
/// </para>
/// <para>
/// Rolling upgrades. A command that some members do not support yet is not logged: its sender gets <see cref="SmrRejection.NotYetHandled"/>
/// until the last member is upgraded. Keep the handler of a command that is no longer sent until every member has a snapshot that covers
/// its last use. A replica that finds a command in its log that it cannot run stops and names the command. It continues once a version that
/// handles the command is installed.
/// </para>
/// </remarks>
public abstract class StateMachineActor : StateMachineBase
{
    /// <summary>Initializes the state machine. Only an actor system can create an instance.</summary>
    protected StateMachineActor()
        : base(new MachineDefinition())
    {
        Definition.Add(new Handler<FeedCommand>(ExecuteFeedCommand, isQuery: false));
    }

    /// <summary>
    /// Declares the handler of a command type. It may change the state, and returns the reply, which may be null. A message goes to the
    /// first declared command or query handler whose type it is an instance of.
    /// </summary>
    protected void Command<T>(Func<T, object?> handler)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(handler);
        Definition.Add(new Handler<T>(handler, isQuery: false));
    }

    /// <summary>
    /// Declares a command handler whose expensive part may run on another thread and before the commit; see
    /// <see cref="GroupSettings.ComputeThreads"/>. The outcome is always that of running the steps in turn.
    /// </summary>
    /// <param name="compute">A static, pure function. It may run twice, or for a command that is never applied.</param>
    /// <param name="apply">An ordinary command handler that also receives the result.</param>
    /// <exception cref="ArgumentException"><paramref name="compute"/> captures a variable or an object.</exception>
    protected void Command<T, TResult>(Func<T, TResult> compute, Func<T, TResult, object?> apply)
        where T : notnull => Definition.Add(SplitHandler.Of(compute, apply));

    /// <summary>
    /// Declares the handler of a query type. It must not change the state: a query runs on one replica only, at any time, and nothing is
    /// rolled back if it throws.
    /// </summary>
    protected void Query<T>(Func<T, object?> handler)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(handler);
        Definition.Add(new ApplicationQuery<T>(handler));
    }

    /// <summary>
    /// Declares a snapshot that consists of one object. A snapshot declaration is required, because the log could not be compacted without
    /// one. A snapshot replaces the log only after it has been deserialized successfully. If its serializer cannot do that, the whole log
    /// is kept; see <see cref="GroupStatus.SnapshotFault"/>.
    /// </summary>
    /// <param name="take">
    /// Returns the whole state. The group waits while it is serialized, so prefer a snapshot in parts for a large state.
    /// </param>
    /// <param name="restore">Replaces the whole state, whatever it was.</param>
    protected void Snapshot<T>(Func<T> take, Action<T> restore)
    {
        ArgumentNullException.ThrowIfNull(take);
        ArgumentNullException.ThrowIfNull(restore);
        Definition.Declare(new WholeSnapshot<T>(take, restore));
    }

    /// <summary>Declares a snapshot that consists of parts, for a state that is too large to serialize at once.</summary>
    /// <param name="take">
    /// Returns the current state. Commands run between the parts, so return copies or immutable objects. Unless the parts provably
    /// cannot change, it may be called a second time to hash them. If a part changes or the enumeration throws, the snapshot is abandoned,
    /// the state is unaffected, and commands wait for later snapshots.
    /// </param>
    /// <param name="clear">Empties the state.</param>
    /// <param name="restore">Adds a part to the state. The parts arrive in the order in which they were taken.</param>
    protected void Snapshot<TPart>(Func<IEnumerable<TPart>> take, Action clear, Action<TPart> restore) =>
        Snapshot(take, clear, restore, isStable: false);

    /// <summary>Declares a snapshot that consists of parts, and whether commands may always run between them.</summary>
    /// <param name="take">Returns the current state.</param>
    /// <param name="clear">Empties the state.</param>
    /// <param name="restore">Adds a part to the state.</param>
    /// <param name="isStable">
    /// True guarantees that no later command changes the returned sequence or anything in its parts. If one does, the snapshot includes
    /// that command, and a restore applies it twice without an error.
    /// </param>
    protected void Snapshot<TPart>(Func<IEnumerable<TPart>> take, Action clear, Action<TPart> restore, bool isStable)
    {
        ArgumentNullException.ThrowIfNull(take);
        ArgumentNullException.ThrowIfNull(clear);
        ArgumentNullException.ThrowIfNull(restore);
        Definition.Declare(new SnapshotInParts<TPart>(take, clear, restore) { IsStable = isStable });
    }

    /// <summary>
    /// Declares the previous version of the state machine and how to convert its state. The conversion runs once, at the log entry at which
    /// the group switches to this version. Earlier entries are run by the previous class. You can remove the declaration once no log or
    /// snapshot of the previous version remains.
    /// </summary>
    /// <param name="before">Creates the state machine of the previous version, as in <c>Props.Create&lt;AccountV1&gt;()</c>.</param>
    /// <param name="take">
    /// Receives what the previous version's <c>Snapshot</c> takes: one object, or each part in turn. It starts from the state that this
    /// constructor created.
    /// </param>
    protected void Upgrade<TOld>(Props before, Action<TOld> take)
    {
        ArgumentNullException.ThrowIfNull(before);
        ArgumentNullException.ThrowIfNull(take);
        Definition.Declare(new DeclaredUpgrade(before, part => take((TOld)part!)));
    }

    /// <summary>
    /// Declares a canonical form of the state, from which a digest is computed. Equal states must yield equal bytes on every replica,
    /// regardless of their history, so sort unordered collections.
    /// </summary>
    protected void Digest(Action<IBufferWriter<byte>> write) => DeclareDigest(write);

    // An earlier version gets the scheduled work of the newest one after its construction.
    private object? ExecuteFeedCommand(FeedCommand command) => Definition.ScheduledWork.ExecuteFeedCommand(command);
}
