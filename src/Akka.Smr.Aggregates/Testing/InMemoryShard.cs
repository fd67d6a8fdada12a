using System.Reflection;
using Akka.Actor;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Serialization;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.Extensibility;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Aggregates.Testing;

/// <summary>
/// An unreplicated shard that runs commands sequentially on the caller's thread. It uses the same handlers and serialization as a replica.
/// </summary>
internal sealed class InMemoryShard
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    private readonly ActorSystem _system;
    private readonly Type _aggregate;
    private readonly Dictionary<string, TestSizeLimit> _limits = [];

    public InMemoryShard(ActorSystem system, Props aggregate, ShardOptions options)
    {
        AggregateSerializer.Bind(system);
        _system = system;
        _aggregate = aggregate.Type;
        var factory = system.ActorOf(Props.Create(() => new MachineFactoryActor(ShardMachine.Props(aggregate, options))));
        Runner = factory.Ask<object>("make", Timeout).GetAwaiter().GetResult() switch
        {
            UnreplicatedMachine made => made,
            Exception thrown => throw new InvalidOperationException($"{aggregate.Type.Name} cannot be created: {thrown.Message}", thrown),
            var other => throw new InvalidOperationException($"Expected a state machine, but received {other}."),
        };
        Restore(Runner.NewestVersion);
    }

    public ShardActor Machine => (ShardActor)Runner.Current;

    public UnreplicatedMachine Runner { get; }

    /// <summary>True to decide commands and apply the decisions; false to run them as logged commands.</summary>
    public bool Decides { get; init; }

    /// <summary>The number of commands run so far.</summary>
    public long Index { get; set; }

    /// <summary>The elapsed cluster time.</summary>
    public TimeSpan ClusterTime { get; set; }

    /// <summary>The wall clock time at the start.</summary>
    public DateTimeOffset StartTime { get; init; } = new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Continues with another state machine version.</summary>
    public void Restore(int version) => Runner.Restore(version);

    /// <summary>Upgrades to a later version, keeping the state.</summary>
    public void SwitchTo(int version) => Runner.Upgrade(version);

    public byte[] Encode(object message) =>
        EntityMessages.Encode(_system.Serialization, message);

    /// <summary>Serializes a request as a client of a cluster does, or gives the reason why that client would reject it.</summary>
    /// <remarks>The region is null if the test does not name it.</remarks>
    public bool TryEncode(object request, string? region, out byte[] bytes, out (SmrRejection Reason, string? Detail) rejection)
    {
        var type = ((request as AggregateEnvelope)?.Message ?? request).GetType();
        rejection = EntityMessages.TryEncodeForTest(_system, request, type, out bytes, out var error)
            ? (SmrRejection.TooLarge, LimitOf(region).Judge(type.ToString(), bytes.Length))
            : (SmrRejection.NotSerializable, error);
        return rejection.Detail is null;
    }

    /// <summary>Converts the reply or failure text of the last request to its caller's result.</summary>
    public SmrResult<object?> ResultOf((object? Reply, string? WhyNot) run) =>
        run.WhyNot is { } text ? Runner.TakeFailure(text) : new SmrResult<object?> { Value = run.Reply };

    /// <summary>Runs a command and returns its reply or failure.</summary>
    public (object? Reply, string? WhyNot) Run(object command) => Run(Encode(command));

    /// <inheritdoc cref="Run(object)" />
    public (object? Reply, string? WhyNot) Run(ReadOnlyMemory<byte> command) =>
        Decides ? Runner.DecideCommand(NextEntry(command), Timeout) : Runner.RunCommand(NextEntry(command));

    public (object? Reply, string? WhyNot) Ask(object query) => Ask(Encode(query));

    public (object? Reply, string? WhyNot) Ask(ReadOnlyMemory<byte> query) =>
        Runner.RunQuery(query, new EntryId(new LogIndex(Index), new Term(1)), ClusterTime.Ticks, (StartTime + ClusterTime).UtcTicks);

    /// <summary>Runs an action on the state machine in the context of a command.</summary>
    public void RunAsCommand(Action<ShardActor> action)
    {
        var machine = Machine;
        machine.Apply.EnterCommand(NextEntry(default));
        try
        {
            action(machine);
        }
        finally
        {
            machine.Apply.Leave();
        }
    }

    /// <summary>
    /// Advances the time to the first timer that is due by <paramref name="until"/> and runs its command; null if none is due.
    /// </summary>
    public (object? Reply, string? WhyNot)? RunNextTimer(TimeSpan until)
    {
        if (Runner.NextTimerDue is not { } due || due > until.Ticks)
            return null;
        ClusterTime = new TimeSpan(Math.Max(ClusterTime.Ticks, due));
        return Run(Runner.FireTimer(ClusterTime.Ticks));
    }

    /// <summary>Returns the aggregates' pending effects, in order.</summary>
    public IReadOnlyList<AggregateEffect> PendingEffects() => [.. Runner.PendingEffects.Cast<AggregateEffect>()];

    /// <summary>Replies to one of the <see cref="PendingEffects"/>. It stays pending if a cluster would refuse the reply.</summary>
    public (object? Reply, string? WhyNot) Answer(Func<AggregateEffect, object> answer, int position = 0)
    {
        var reply = answer(PendingEffects()[position]);
        try
        {
            EntityMessages.EncodeReply(_system.Serialization, Machine.Shard.Api, reply);
        }
        catch (Exception thrown) when (thrown is not OutOfMemoryException)
        {
            return (null, $"The effect's reply can't be serialized: {thrown.Message}");
        }

        var command = Encode(reply);
        if (Runner.ObjectionToResult(command) is { } objection)
            return (null, objection);
        Runner.CloseEffect(position);
        return Run(new ReadOnlyMemory<byte>(command));
    }

    /// <summary>
    /// Returns an event as its handler would receive it, after serialization and upcasting. Throws if a leader would refuse to persist it.
    /// </summary>
    public object RoundTrip(object @event)
    {
        var read = UserPayload.Decode(_system.Serialization, Encode(@event))!;
        EntityMessages.CheckLoss(_system.Serialization, Machine.Shard.Api, @event, read, "event");
        var handled = Machine.Shard.Definition.AsHandledEvent(read);
        return Machine.Shard.Definition.UpcastInFamily([handled])?[0] ?? handled;
    }

    /// <summary>Returns the events published since the last call.</summary>
    public List<AggregateEvent> TakeEvents(Action<ReadOnlyMemory<byte>>? onPayload = null) =>
        [.. Runner.TakeEvents(onPayload).Cast<AggregateEvent>()];

    private TestSizeLimit LimitOf(string? region)
    {
        if (!_limits.TryGetValue(region ?? "", out var limit))
            _limits[region ?? ""] = limit = TestSizeLimit.OfRegion(_system.Settings.Config, _aggregate, region);
        return limit;
    }

    private Entry NextEntry(ReadOnlyMemory<byte> payload) =>
        new(new EntryId(new LogIndex(++Index), new Term(1)), EntryKind.VettedCommand.Strict,
            ClusterTime.Ticks, (StartTime + ClusterTime).UtcTicks, payload);

    /// <summary>
    /// Constructs the state machine, because an actor can only be constructed inside another actor. It replies with the result and stops.
    /// </summary>
    private sealed class MachineFactoryActor(Props machine) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            var replyTo = Sender;
            try
            {
                replyTo.Tell(new UnreplicatedMachine(machine, Context.System.Serialization));
            }
            catch (Exception thrown)
            {
                // Props and reflection wrap the exceptions that constructors throw.
                while (thrown is TypeLoadException or TargetInvocationException && thrown.InnerException is { } cause)
                    thrown = cause;
                replyTo.Tell(thrown);
            }

            Context.Stop(Self);
        }
    }
}
