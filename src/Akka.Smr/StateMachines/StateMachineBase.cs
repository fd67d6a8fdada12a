using System.Buffers;
using Akka.Actor;
using Akka.Event;
using Akka.Smr.Runtime;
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
/// objects as equal bytes, and a reply must not contain an unordered collection.
/// </remarks>
public abstract partial class StateMachineBase : ActorBase
{
    private const long LogEvery = 1000;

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
}
