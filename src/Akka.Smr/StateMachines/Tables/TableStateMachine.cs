using Akka.Actor;
using Akka.Smr.Protocol.Records;

namespace Akka.Smr.StateMachines;

/// <summary>
/// A replicated actor like <see cref="StateMachineActor"/>, whose state is in ordered tables on disk and may be larger than memory.
/// </summary>
/// <example>
/// <code>
/// public sealed class Shop : TableStateMachine
/// {
///     public Shop()
///     {
///         var stock = Table&lt;string, int&gt;("stock");
///         Command&lt;Add&gt;(c => stock[c.Id] = stock.Get(c.Id) + c.Count);
///         Query&lt;Page&gt;(q => stock.Range(q.After, limit: 100));
///     }
/// }
/// </code>
/// </example>
/// <remarks>
/// The tables are the whole state: fields and captured variables are neither saved nor rolled back. A command that throws or returns
/// <see cref="StateMachineBase.Fail(string)"/> leaves the tables unchanged. Nodes need the Akka.Smr.Sqlite package, which Akka.Smr.Hosting
/// includes.
/// </remarks>
public abstract class TableStateMachine : StateMachineBase
{
    private const int MaxNameCharacters = 64;

    private readonly Akka.Serialization.Serialization _serialization = ActorBase.Context.System.Serialization;

    /// <summary>Initializes the state machine. Only an actor system can create an instance.</summary>
    protected TableStateMachine()
        : base(static () => { })
    {
        Definition.DeclareRows();
        Definition.Add(new Handler<FeedCommand>(command => Definition.ScheduledWork.ExecuteFeedCommand(command), isQuery: false));
        Definition.Declare(new SnapshotInParts<object>(static () => [], static () => { }, RefusePart) { IsStable = true });
        DeclareDigest(destination => Definition.Rows!.WriteDigest(destination));
    }

    /// <summary>
    /// Declares a table. Its name identifies its rows, also in later versions of the state machine, and its key type can never change.
    /// </summary>
    /// <param name="name">1 to 64 letters, digits, dots, hyphens and underscores. Every row stores it, so keep it short.</param>
    /// <exception cref="NotSupportedException">The key type is not supported; see <see cref="Table{TKey, TValue}"/>.</exception>
    protected Table<TKey, TValue> Table<TKey, TValue>(string name)
        where TKey : notnull
    {
        ArgumentNullException.ThrowIfNull(name);
        Definition.ThrowIfClosed();
        if (name.Length is 0 or > MaxNameCharacters || !name.All(static one => char.IsLetterOrDigit(one) || one is '.' or '-' or '_'))
        {
            throw new ArgumentException(
                $"\"{name}\" is not a valid table name. Use 1 to {MaxNameCharacters} letters, digits, dots, hyphens and underscores.",
                nameof(name));
        }

        if (Definition.Tables.Exists(other => other.Name == name))
            throw new InvalidOperationException($"The table \"{name}\" is declared twice. Give each table its own name.");
        var table = new Table<TKey, TValue>(name, Definition, _serialization);
        Definition.Tables.Add(table);
        return table;
    }

    /// <summary>
    /// Declares the handler of a command type. It may change the tables, and returns the reply, which may be null. A message goes to the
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
    /// <param name="read">Returns the input. It may use only the command and the tables, and may also run on earlier rows.</param>
    /// <param name="compute">A static, pure function. It may run twice, or for a command that is never applied.</param>
    /// <param name="apply">An ordinary command handler that also receives the result.</param>
    /// <exception cref="ArgumentException"><paramref name="compute"/> captures a variable or an object.</exception>
    protected void Command<T, TInput, TResult>(Func<T, TInput> read, Func<T, TInput, TResult> compute, Func<T, TResult, object?> apply)
        where T : notnull => Definition.Add(SplitHandler.Of(read, compute, apply));

    /// <summary>Declares the handler of a query type. It can read the tables, but not change them.</summary>
    protected void Query<T>(Func<T, object?> handler)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(handler);
        Definition.Add(new ApplicationQuery<T>(handler));
    }

    /// <summary>
    /// Declares the previous version, which is also a <see cref="TableStateMachine"/>. It runs the entries before the group switches to
    /// this version. Both versions use the same tables; see <see cref="Table{TKey, TValue}.Upgrade"/> for values whose type has changed.
    /// </summary>
    /// <param name="before">Creates the state machine of the previous version, as in <c>Props.Create&lt;ShopV1&gt;()</c>.</param>
    protected void Upgrade(Props before)
    {
        ArgumentNullException.ThrowIfNull(before);
        if (!before.Type.IsAssignableTo(typeof(TableStateMachine)))
        {
            throw new ArgumentException(
                $"{before.Type} has no tables, so its state would be lost. Call Upgrade<TOld>(before, take) to store that state in tables.",
                nameof(before));
        }

        Definition.Declare(new DeclaredUpgrade(before, static _ => { }));
    }

    /// <summary>
    /// Declares the previous version, whose state is in memory, and how to store that state in the tables. The conversion runs once, at the
    /// log entry at which the group switches to this version.
    /// </summary>
    /// <param name="before">Creates the state machine of the previous version, as in <c>Props.Create&lt;ShopV1&gt;()</c>.</param>
    /// <param name="take">Receives what the previous version's <c>Snapshot</c> takes: one object, or each part in turn.</param>
    protected void Upgrade<TOld>(Props before, Action<TOld> take)
    {
        ArgumentNullException.ThrowIfNull(before);
        ArgumentNullException.ThrowIfNull(take);
        if (before.Type.IsAssignableTo(typeof(TableStateMachine)))
        {
            throw new ArgumentException(
                $"{before.Type} already has tables, so there is no snapshot to convert. Call Upgrade(before), and convert changed values "
                + "with the table's Upgrade method.",
                nameof(before));
        }

        Definition.Declare(new DeclaredUpgrade(before, part => take((TOld)part!)));
    }

    /// <summary>Only a shard stores parts beside its tables. Its storage records no owner before version 1.2.0.</summary>
    private static void RefusePart(object part) => throw new InvalidOperationException(
        "The stored tables belong to the shard of a region that has this group's name. The data is intact. Give the group another name.");
}
