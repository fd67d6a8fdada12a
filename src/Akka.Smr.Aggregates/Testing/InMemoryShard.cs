using System.Reflection;
using Akka.Actor;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Aggregates.Serialization;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Testing;

/// <summary>
/// A shard that nobody replicates, given one command after the other in the thread of whoever calls. It runs the same handlers with the same bytes as a replica.
/// </summary>
internal sealed class InMemoryShard
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly ActorSystem _system;

    public InMemoryShard(ActorSystem system, Props aggregate, ShardOptions options)
    {
        AggregateSerializer.Bind(system);
        _system = system;
        var cradle = system.ActorOf(Props.Create(() => new Cradle(ShardMachine.Props(aggregate, options))));
        Runner = cradle.Ask<object>("make", Patience).GetAwaiter().GetResult() switch
        {
            UnreplicatedMachine made => made,
            Exception thrown => throw new InvalidOperationException($"{aggregate.Type.Name} can't be made: {thrown.Message}", thrown),
            var other => throw new InvalidOperationException($"{other} was made."),
        };
        Restore(Runner.NewestVersion);
    }

    public ShardActor Machine => (ShardActor)Runner.Current;

    public UnreplicatedMachine Runner { get; }

    /// <summary>How many commands it has run.</summary>
    public long Index { get; set; }

    /// <summary>How much time has passed in the group.</summary>
    public TimeSpan ClusterTime { get; set; }

    /// <summary>The wall clock at the beginning.</summary>
    public DateTimeOffset Begin { get; init; } = new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Goes on in another version.</summary>
    public void Restore(int version) => Runner.Restore(version);

    /// <summary>Goes on in a later version, with the state as it is.</summary>
    public void SwitchTo(int version) => Runner.Upgrade(version);

    public byte[] Encode(object message) => UserPayload.Encode(_system.Serialization, message, PayloadUse.Request, PayloadFormatVersion.Second);

    /// <summary>Runs a command, and gives the reply or why there is none.</summary>
    public (object? Reply, string? WhyNot) Run(object command) => Run(Encode(command));

    /// <inheritdoc cref="Run(object)" />
    public (object? Reply, string? WhyNot) Run(ReadOnlyMemory<byte> command) => Runner.RunCommand(NextEntry(command));

    public (object? Reply, string? WhyNot) Ask(object query) =>
        Runner.RunQuery(Encode(query), new EntryId(new LogIndex(Index), new Term(1)), ClusterTime.Ticks, (Begin + ClusterTime).UtcTicks);

    /// <summary>Does something to the machine as if a command did it.</summary>
    public void Do(Action<ShardActor> what)
    {
        var machine = Machine;
        machine.Apply.EnterCommand(NextEntry(default));
        try
        {
            what(machine);
        }
        finally
        {
            machine.Apply.Leave();
        }
    }

    /// <summary>Runs what the first timer is set for that is due by then; null if none is. So much time has passed then.</summary>
    public (object? Reply, string? WhyNot)? RunNextTimer(TimeSpan until)
    {
        if (Runner.NextTimerDue is not { } due || due > until.Ticks)
            return null;
        ClusterTime = new TimeSpan(Math.Max(ClusterTime.Ticks, due));
        return Run(Runner.FireTimer(ClusterTime.Ticks));
    }

    /// <summary>What aggregates want to have done outside, in order.</summary>
    public IReadOnlyList<AggregateCall> OpenCalls() => [.. Runner.PendingEffects.Cast<AggregateCall>()];

    /// <summary>Gives the first of these calls its answer.</summary>
    public (object? Reply, string? WhyNot) Answer(Func<AggregateCall, object> answer)
    {
        var call = Runner.TakeEffect() ?? throw new InvalidOperationException("Nothing was asked for that could be answered.");
        return Run(answer((AggregateCall)call));
    }

    /// <summary>An event as whoever reads it has it.</summary>
    public object ThroughBytes(object happened) => EventCodec.Today(UserPayload.Decode(_system.Serialization, Encode(happened))!);

    /// <summary>What was published since the last time.</summary>
    public List<AggregateEvent> TakeEvents() => [.. Runner.TakeEvents().Cast<AggregateEvent>()];

    private Entry NextEntry(ReadOnlyMemory<byte> payload) =>
        new(new EntryId(new LogIndex(++Index), new Term(1)), EntryKind.VettedCommand.Checked,
            ClusterTime.Ticks, (Begin + ClusterTime).UtcTicks, payload);

    /// <summary>Only inside an actor can another be constructed. This one gives away what it makes, and ends.</summary>
    private sealed class Cradle(Props machine) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            var asker = Sender;
            try
            {
                asker.Tell(new UnreplicatedMachine(machine, Context.System.Serialization));
            }
            catch (Exception thrown)
            {
                // Props and reflection wrap what constructors throw.
                while (thrown is TypeLoadException or TargetInvocationException && thrown.InnerException is { } cause)
                    thrown = cause;
                asker.Tell(thrown);
            }

            Context.Stop(Self);
        }
    }
}
