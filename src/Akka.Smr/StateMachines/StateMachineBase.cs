using System.Buffers;
using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Event;
using Akka.Smr.Runtime.Platforms;
using Akka.Smr.StateMachines.Hosting;
using Akka.Smr.StateMachines.Watchdog;

namespace Akka.Smr.StateMachines;

/// <summary>
/// The common base of <see cref="StateMachineActor"/> and <see cref="StateMachineActor{TState}"/>. Derive from one of those classes.
/// </summary>
/// <remarks>
/// A state machine's only input is its commands, and it must behave identically on every replica. It must not use clocks, random numbers,
/// I/O, threads or the current culture, and its replies must not depend on the order of a <c>Dictionary</c> or <c>HashSet</c>. Ordinary
/// actor features, such as the sender, actor timers and children, are disabled and throw an exception that names the alternative. Messages
/// sent directly to the actor are never applied. Replies are hashed to detect diverging replicas, so their serializer must write equal
/// objects as equal bytes.
/// </remarks>
public abstract class StateMachineBase : ActorBase
{
    private const long LogEvery = 1000;

    private const string NoSender =
        "A command comes from the log, on every replica and again on replay, and has no sender: return the reply from the handler.";
    private const string NoSelf =
        "A state machine cannot send messages to itself, because each replica would receive them at a different time. "
        + "Do all the work in this command, or schedule another command with Timers.";
    private const string NoContext =
        "A state machine has no context: no children, scheduler or other actors, because each replica would use its own. "
        + "Use Timers for delayed commands and Effects for side effects.";
    private const string NoBecome =
        "A state machine has one behaviour, declared in its constructor. Keep the current mode in the state, and check it in the handler.";
    private const string NoTimeout = "A state machine has no receive timeout. Schedule a command with Timers instead.";

    private readonly IActorContext _actor;
    private readonly HandlerCulture _culture;
    private MachineHost? _host;
    private long _refused;

    /// <summary>Creates a state machine that declares itself through <see cref="StateMachineApi"/> and is never rolled back.</summary>
    /// <param name="accept">Applies the changes of the last command, which has succeeded. Handlers must not change the state.</param>
    private protected StateMachineBase(Action accept)
        : this(new MachineDefinition { Accept = accept })
    {
    }

    private protected StateMachineBase(MachineDefinition definition)
    {
        Definition = definition;
        _actor = ActorBase.Context;
        _culture = HandlerCulture.Of(_actor.System);
        Timers = new ReplicatedTimers(definition);
        Effects = new ReplicatedEffects(definition);
        Log = _actor.GetLogger();
        RejectAkkaInterfaces(GetType());
        definition.ReadVersionAttribute(GetType());
    }

    /// <summary>
    /// The log index, term, time, random numbers and new GUIDs, all identical on every replica. It is available only while a command or
    /// query is being handled, and throws <see cref="InvalidOperationException"/> at any other time.
    /// </summary>
    protected internal ApplyContext Apply { get; } = new();

    /// <summary>Replicated timers, which run a command at a later time, once for the whole group.</summary>
    protected ReplicatedTimers Timers { get; }

    /// <summary>Side effects, which run outside the group after the command is committed. Their replies come back as commands.</summary>
    protected ReplicatedEffects Effects { get; }

    /// <summary>
    /// Writes to the actor system's log. Every replica writes its own line, and writes it again when the log is replayed.
    /// </summary>
    protected ILoggingAdapter Log { get; }

    internal MachineDefinition Definition { get; }

    /// <summary>Throws: return the reply from the handler.</summary>
    [Obsolete(NoSender)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    protected new IActorRef Sender => throw new InvalidOperationException(NoSender);

    /// <summary>Throws: do all the work in one command, or start a timer.</summary>
    [Obsolete(NoSelf)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    protected new IActorRef Self => throw new InvalidOperationException(NoSelf);

    /// <summary>Throws: a state machine has no children, timers, scheduler or other actors.</summary>
    [Obsolete(NoContext)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    protected static new IActorContext Context => throw new InvalidOperationException(NoContext);

    /// <summary>
    /// Creates the value that a handler returns to reject a command or query. The caller gets the reason as a failure. Nothing is rolled
    /// back, so it costs no more than a normal reply, but a command handler must not have changed the state beforehand.
    /// </summary>
    /// <param name="reason">The explanation for the caller. It is truncated to 1024 characters.</param>
    protected static object Fail(string reason)
    {
        ArgumentException.ThrowIfNullOrEmpty(reason);
        return new CommandFailure(reason);
    }

    /// <summary>
    /// Like <see cref="Fail(string)"/>, with an object that the caller gets as <see cref="SmrResult{T}.RefusalValue"/>. It is serialized
    /// like a reply, to at most 12 KiB.
    /// </summary>
    /// <param name="value">Describes the refusal, such as a record or an enum value.</param>
    /// <param name="reason">The text for the caller. By default, the name of the value's type, or of the enum value.</param>
    [SuppressMessage("Performance", "CA1822", Justification = "Applications call it as this.Fail(value).")]
    protected object Fail(object value, string? reason = null) => CommandFailure.Of(value, reason);

    private protected void DeclareDigest(Action<IBufferWriter<byte>> write)
    {
        ArgumentNullException.ThrowIfNull(write);
        Definition.Declare(write);
    }

    /// <summary>Sealed: declare commands and queries in the constructor.</summary>
    protected sealed override bool Receive(object message)
    {
        if (message is StartMachine start && _host is null)
            HandlerWatchdog.Monitor(Definition.Watch, _actor, Definition.HostedType ?? GetType(), start.Settings);
        Definition.Watch.BeginMessage(message);
        try
        {
            return Dispatch(message);
        }
        finally
        {
            Definition.Watch.EndMessage();
        }
    }

    private bool Dispatch(object message)
    {
        if (message is StartMachine start && _host is null)
        {
            Start(start);
            return true;
        }

        return _host is not null && _host.Receive(message);
    }

    private void Start(StartMachine start)
    {
        try
        {
            _host = new MachineHost(VersionsOf(this), start, _actor, Log)
            {
                CreateVersions = () => VersionsOf((StateMachineBase)Construct(_actor.Props)),
            };
        }
        catch (Exception cause)
        {
            _actor.Parent.Tell(new MachineFailed(default, cause), _actor.Self);
            return;
        }

        if (start.IsOfReplica && Definition.HostedType is null)
        {
            foreach (var warning in Definition.Handlers.Unreachable)
                Log.Warning("{0}: {1}", GetType().Name, warning);
        }

        _host.ReportVersion();
    }

    private StateMachineVersions VersionsOf(StateMachineBase newest) => new(newest, _actor.System.Serialization, Construct);

    private ActorBase Construct(Props props)
    {
        try
        {
            return props.NewActor();
        }
        finally
        {
            // Constructing another actor here has replaced this actor's behaviour, so restore it.
            _actor.Become(Receive);
        }
    }

    /// <summary>Rejects Akka.NET's actor interfaces (timers, stashes, mailboxes), which would reorder messages or bypass the log.</summary>
    private static void RejectAkkaInterfaces(Type machine)
    {
        var akka = typeof(ActorBase).Assembly;
        foreach (var implemented in machine.GetInterfaces().Except(typeof(ActorBase).GetInterfaces()))
        {
            if (implemented.Assembly == akka)
                throw new InvalidOperationException(
                    $"A state machine cannot implement {implemented.Name}, because it receives only commands from the log. "
                    + $"Use Timers to run a command later.");
        }
    }

    /// <summary>Sealed: a message that does not come through the log is never applied, because the replicas would diverge.</summary>
    protected sealed override void Unhandled(object message)
    {
        if (_refused++ % LogEvery == 0)
        {
            Log.Warning(
                "A state machine accepts commands only through its group's log: {0} from {1} was not applied ({2} refused so far). "
                + "Send it to the ref that Smr.Start returns.",
                message.GetType(), base.Sender, _refused);
        }

        base.Unhandled(message);
    }

    /// <summary>
    /// Publishes an event to the group's feed. Call it in a command handler. Readers receive the event once, in order, after the command is
    /// committed. If the command fails, the event is discarded. Events are not part of the state and stay in memory only briefly. See
    /// <see cref="SmrClient.ReadEvents"/>, and the <c>Akka.Smr.Events</c> package for event streams.
    /// </summary>
    /// <param name="happened">The event. Its serialized size must be less than 64 KiB and must fit in a remoting frame.</param>
    protected void Publish(object happened) => Definition.WorkOfHandler.Publish(happened);

    /// <summary>Throws: keep the current mode in the state and check it in the handler.</summary>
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

    /// <summary>Throws: use <see cref="Timers"/> to run a command later.</summary>
    [Obsolete(NoTimeout)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    protected new void SetReceiveTimeout(TimeSpan? timeout) => throw new InvalidOperationException(NoTimeout);

    /// <summary>Sealed.</summary>
    public sealed override void AroundPreStart()
    {
        Definition.Close();
        base.AroundPreStart();
    }

    /// <summary>Sealed.</summary>
    public sealed override void AroundPostStop()
    {
        _host?.Stop();
        base.AroundPostStop();
    }

    /// <summary>Sealed.</summary>
    public sealed override void AroundPreRestart(Exception cause, object message) => base.AroundPreRestart(cause, message);

    /// <summary>Sealed: a restarted instance has lost the applied state, so its replica must recover again.</summary>
    public sealed override void AroundPostRestart(Exception cause, object message)
    {
        Definition.Close();
        _actor.Parent.Tell(new MachineFailed(default, cause), _actor.Self);
    }

    /// <summary>Sealed: messages come through the log.</summary>
    protected sealed override bool AroundReceive(Receive receive, object message)
    {
        using (_culture.Enter())
            return base.AroundReceive(receive, message);
    }

    /// <summary>Sealed: initialize the state in the constructor.</summary>
    protected sealed override void PreStart()
    {
    }

    /// <summary>Sealed: a state machine holds nothing that would have to be released.</summary>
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

    /// <summary>Sealed: a state machine has no children.</summary>
    protected sealed override SupervisorStrategy SupervisorStrategy() => base.SupervisorStrategy();
}
