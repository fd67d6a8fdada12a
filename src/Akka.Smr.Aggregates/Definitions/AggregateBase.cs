using Akka.Actor;
using Akka.Event;
using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates;

/// <summary>The non-generic base class of aggregates. Derive from <see cref="Aggregate{TState}"/>.</summary>
public abstract partial class AggregateBase : ActorBase
{
    internal AggregateBase(AggregateDefinition definition)
    {
        RejectActorInterfaces(GetType());
        Definition = definition;
        AggregateContext = new AggregateContext(definition);
        Timers = new AggregateTimers(AggregateContext);
        Effects = new AggregateEffects(AggregateContext);
        Log = ActorBase.Context.GetLogger();
    }

    /// <summary>
    /// The id of the aggregate whose command or query is being handled. Throws <see cref="InvalidOperationException"/> outside a handler.
    /// </summary>
    protected string Id => AggregateContext.Id;

    /// <summary>
    /// Time, random numbers and new GUIDs that are the same on every replica. Available while a command or query is being handled; throws
    /// <see cref="InvalidOperationException"/> at any other time.
    /// </summary>
    protected ApplyContext Apply => AggregateContext.Apply;

    /// <summary>Schedules commands for this aggregate.</summary>
    protected AggregateTimers Timers { get; }

    /// <summary>Runs side effects after the command is committed, and delivers their results to this aggregate as commands.</summary>
    protected AggregateEffects Effects { get; }

    /// <summary>
    /// Writes to the actor system's log. In an event handler, every replica writes each line, and writes it again after a restart.
    /// </summary>
    protected ILoggingAdapter Log { get; }

    internal AggregateDefinition Definition { get; }

    internal AggregateContext AggregateContext { get; }

    /// <summary>The state of the current aggregate.</summary>
    internal abstract object? State { get; set; }

    /// <summary>Declares tags by which readers can select events of this type.</summary>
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
