using System.ComponentModel;
using Akka.Actor;
using Akka.Event;
using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Schema;
using Akka.Smr.Values.Types;

namespace Akka.Smr.Aggregates;

/// <summary>The non-generic base class of aggregates. Derive from <see cref="Aggregate{TState}"/>.</summary>
/// <remarks>The actor members that would make replicas diverge cannot be overridden, and those that can be called throw.</remarks>
public abstract class AggregateBase : ActorBase, IHostedEntity
{
    private const string NoSender =
        "An aggregate's command comes from the log, on every replica and again on replay, and has no sender: return a Reply.";
    private const string NoSelf =
        "An aggregate cannot send messages to itself, because each replica would receive them at a different time. "
        + "Do all the work in this command, or schedule another command with Timers.";
    private const string NoContext =
        "An aggregate has no context: no children, scheduler or other actors, because each replica would use its own. "
        + "Use Timers for delayed commands and Effects for side effects.";
    private const string NoBecome =
        "An aggregate has one behaviour, declared in its constructor. Keep the current mode in the state, and check it in the handler.";
    private const string NoTimeout = "An aggregate has no receive timeout. Schedule a command with Timers instead.";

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

    HostedTypes IHostedEntity.Types => Definition.Types;

    /// <summary>The state of the current aggregate.</summary>
    internal abstract object? State { get; set; }

    /// <summary>Throws: return a reply from the handler.</summary>
    [Obsolete(NoSender)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    protected new IActorRef Sender => throw new InvalidOperationException(NoSender);

    /// <summary>Throws: do all the work in one command.</summary>
    [Obsolete(NoSelf)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    protected new IActorRef Self => throw new InvalidOperationException(NoSelf);

    /// <summary>Throws: an aggregate has no children, timers, scheduler or other actors.</summary>
    [Obsolete(NoContext)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    protected static new IActorContext Context => throw new InvalidOperationException(NoContext);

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
        Definition.Declare(typeof(T), happened => tags(UnionType.Cast<T>(happened)));
    }

    /// <summary>Throws: keep the mode in the state and test it in the handler.</summary>
    [Obsolete(NoBecome)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    protected new void Become(Receive receive) => throw new InvalidOperationException(NoBecome);

    /// <inheritdoc cref="Become" />
    [Obsolete(NoBecome)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    protected new void BecomeStacked(Receive receive) => throw new InvalidOperationException(NoBecome);

    /// <inheritdoc cref="Become" />
    [Obsolete(NoBecome)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    protected new void UnbecomeStacked() => throw new InvalidOperationException(NoBecome);

    /// <summary>Throws: schedule a command with <see cref="Timers"/>.</summary>
    [Obsolete(NoTimeout)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    protected new void SetReceiveTimeout(TimeSpan? timeout) => throw new InvalidOperationException(NoTimeout);

    /// <summary>Sealed: throws, because an aggregate cannot be started as a standalone actor.</summary>
    public sealed override void AroundPreStart() => throw new InvalidOperationException(
        $"{GetType().Name} is an aggregate and cannot be started as a standalone actor. "
        + $"Start its region with Smr.Get(system).StartAggregates.");

    /// <summary>Sealed: an aggregate holds no resources to release.</summary>
    public sealed override void AroundPostStop()
    {
    }

    /// <summary>Sealed.</summary>
    public sealed override void AroundPreRestart(Exception cause, object message)
    {
    }

    /// <summary>Sealed.</summary>
    public sealed override void AroundPostRestart(Exception cause, object message) => AroundPreStart();

    /// <summary>Sealed: messages come through the log.</summary>
    protected sealed override bool AroundReceive(Receive receive, object message) => false;

    /// <summary>Sealed: declare commands and queries in the constructor.</summary>
    protected sealed override bool Receive(object message) => false;

    /// <summary>Sealed.</summary>
    protected sealed override void Unhandled(object message) => base.Unhandled(message);

    /// <summary>Sealed: pass the initial state to the constructor.</summary>
    protected sealed override void PreStart()
    {
    }

    /// <summary>Sealed.</summary>
    protected sealed override void PostStop()
    {
    }

    /// <summary>Sealed.</summary>
    protected sealed override void PreRestart(Exception reason, object message)
    {
    }

    /// <summary>Sealed.</summary>
    protected sealed override void PostRestart(Exception reason)
    {
    }

    /// <summary>Sealed: an aggregate has no children.</summary>
    protected sealed override SupervisorStrategy SupervisorStrategy() => base.SupervisorStrategy();

    /// <summary>
    /// Rejects Akka's actor interfaces (timers, stashes, mailboxes), which would reorder messages or deliver them outside the log.
    /// </summary>
    private static void RejectActorInterfaces(Type aggregate)
    {
        var akka = typeof(ActorBase).Assembly;
        foreach (var implemented in aggregate.GetInterfaces().Except(typeof(ActorBase).GetInterfaces()))
        {
            if (implemented.Assembly == akka)
                throw new InvalidOperationException(
                    $"An aggregate can't be {implemented.Name}: it only receives commands from the log. Use Timers to schedule a command.");
        }
    }
}
