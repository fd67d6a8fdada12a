using Akka.Actor;
using Akka.Event;
using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates;

/// <summary>What all aggregates have in common, whatever their state is. Derive from <see cref="Aggregate{TState}"/>.</summary>
public abstract partial class AggregateBase : ActorBase
{
    internal AggregateBase(AggregateDefinition definition)
    {
        RefuseInterfaces(GetType());
        Definition = definition;
        Turn = new AggregateContext(definition);
        Timers = new AggregateTimers(Turn);
        Effects = new AggregateEffects(Turn);
        Log = ActorBase.Context.GetLogger();
    }

    /// <summary>The id of the aggregate whose command or query is handled. Throws <see cref="InvalidOperationException"/> at any other time.</summary>
    protected string Id => Turn.Id;

    /// <summary>
    /// Time, chance and new GUIDs: the same on every replica. It speaks while a command or query is handled, and throws
    /// <see cref="InvalidOperationException"/> at any other time.
    /// </summary>
    protected ApplyContext Apply => Turn.Apply;

    /// <summary>Has commands of this aggregate run when it is time.</summary>
    protected AggregateTimers Timers { get; }

    /// <summary>Has things done outside, once the command is committed, and takes the answers in as commands of this aggregate.</summary>
    protected AggregateEffects Effects { get; }

    /// <summary>Writes to the actor system's log. Every replica writes its own line, and writes it again when the log is replayed.</summary>
    protected ILoggingAdapter Log { get; }

    internal AggregateDefinition Definition { get; }

    internal AggregateContext Turn { get; }

    /// <summary>Of the aggregate whose turn it is.</summary>
    internal abstract object? State { get; set; }

    /// <summary>Declares tags, by which events of this type are found among all that has happened.</summary>
    protected void Tag<T>(params IEnumerable<string> tags)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(tags);
        string[] fixedTags = [.. tags];
        Definition.Declare(typeof(T), _ => fixedTags);
    }

    /// <summary>Declares tags that depend on the event.</summary>
    protected void Tag<T>(Func<T, IEnumerable<string>> tags)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(tags);
        Definition.Declare(typeof(T), happened => tags((T)happened));
    }
}
