using System.Reflection;
using System.Text;
using Akka.Actor;
using Akka.Smr.Aggregates.Serialization;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.Agendas;
using Akka.Smr.Feeds;
using Akka.Smr.Protocol;
using Akka.Smr.Raft.Log;
using Akka.Smr.Serialization;
using Akka.Smr.Serialization.Json;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Testing;

/// <summary>
/// A shard that nobody replicates, given one command after the other in the thread of whoever calls. It runs the same handlers with the same bytes as a replica.
/// </summary>
internal sealed class LoneShard
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly ActorSystem _system;
    private readonly VersionLine _versions;
    private long _seen;

    public LoneShard(ActorSystem system, Props aggregate, ShardOptions options)
    {
        AggregateSerializer.Bind(system);
        _system = system;
        var cradle = system.ActorOf(Props.Create(() => new Cradle(ShardMachine.Props(aggregate, options))));
        _versions = cradle.Ask<object>("make", Patience).GetAwaiter().GetResult() switch
        {
            VersionLine made => made,
            Exception thrown => throw new InvalidOperationException($"{aggregate.Type.Name} can't be made: {thrown.Message}", thrown),
            var other => throw new InvalidOperationException($"{other} was made."),
        };
        Restore(_versions.Newest.Definition.Version);
    }

    public ShardActor Machine => (ShardActor)_versions.Current.Machine;

    public MachineCopy Copy => _versions.Current;

    public VersionLine Versions => _versions;

    public Agenda Agenda => _versions.Agenda;

    /// <summary>How many commands it has run.</summary>
    public long Index { get; set; }

    /// <summary>How much time has passed in the group.</summary>
    public TimeSpan ClusterTime { get; set; }

    /// <summary>The wall clock at the beginning.</summary>
    public DateTimeOffset Begin { get; init; } = new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Goes on in another version.</summary>
    public void Restore(int version) => _versions.Restore(version);

    /// <summary>Goes on in a later version, with the state as it is.</summary>
    public void SwitchTo(int version) => _versions.Switch(version);

    public byte[] Encode(object message) => UserPayload.Encode(_system.Serialization, message, PayloadUse.Request, PayloadForm.Second);

    /// <summary>Runs a command, and gives the reply or why there is none.</summary>
    public (object? Reply, string? WhyNot) Run(object command) => Run(Encode(command));

    /// <inheritdoc cref="Run(object)" />
    public (object? Reply, string? WhyNot) Run(ReadOnlyMemory<byte> command) => Read(_versions.Current.Commands.Command(NextEntry(command), command, read: null));

    public (object? Reply, string? WhyNot) Ask(object query) =>
        Read(_versions.Current.Commands.Query(Encode(query), new Position(new EntryId(new LogIndex(Index), new Term(1)), ClusterTime.Ticks, (Begin + ClusterTime).UtcTicks)));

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
        var due = Agenda.Describe().Due;
        if (due.IsEmpty || due.Span[0] > until.Ticks)
            return null;
        ClusterTime = new TimeSpan(Math.Max(ClusterTime.Ticks, due.Span[0]));
        return Run(Agenda.TakeDue(ClusterTime.Ticks)!.Command);
    }

    /// <summary>What aggregates want to have done outside, in order.</summary>
    public IReadOnlyList<AggregateCall> OpenCalls() => [.. Agenda.Describe().Opened.Select(call => (AggregateCall)UserPayload.Decode(_system.Serialization, call.Message)!)];

    /// <summary>Gives the first of these calls its answer.</summary>
    public (object? Reply, string? WhyNot) Answer(Func<AggregateCall, object> answer)
    {
        if (Agenda.Describe().Opened is not [var call, ..])
            throw new InvalidOperationException("Nothing was asked for that could be answered.");
        Agenda.Close(call.Origin);
        return Run(answer((AggregateCall)UserPayload.Decode(_system.Serialization, call.Message)!));
    }

    /// <summary>An event as whoever reads it has it.</summary>
    public object ThroughBytes(object happened) => EventCodec.Today(UserPayload.Decode(_system.Serialization, Encode(happened))!);

    /// <summary>What was published since the last time.</summary>
    public List<AggregateEvent> TakeEvents()
    {
        var news = Agenda.Feed.TakeNews();
        var events = new List<AggregateEvent>();
        var sequence = news?.Closed is [{ Chunk.First: var first }, ..] ? first : Agenda.Feed.State.Open.First;
        foreach (var chunk in (news?.Closed ?? []).Select(static filled => filled.Events).Append(Agenda.Feed.State.Open.Events))
        {
            for (var rest = chunk; EventBytes.TryRead(ref rest, out _, out var payload); sequence++)
            {
                if (sequence > _seen)
                    events.Add((AggregateEvent)UserPayload.Decode(_system.Serialization, payload)!);
            }
        }

        _seen = Agenda.Feed.State.Last;
        return events;
    }

    private Entry NextEntry(ReadOnlyMemory<byte> payload) =>
        new(new EntryId(new LogIndex(++Index), new Term(1)), EntryKind.VettedCommand.Checked,
            ClusterTime.Ticks, (Begin + ClusterTime).UtcTicks, payload);

    private (object? Reply, string? WhyNot) Read(in Outcome outcome) => outcome.Kind == ReplyKind.Done
        ? (UserPayload.Decode(_system.Serialization, outcome.Payload), null)
        : (null, Encoding.UTF8.GetString(outcome.Payload.Span));

    /// <summary>Only inside an actor can another be constructed. This one gives away what it makes, and ends.</summary>
    private sealed class Cradle(Props machine) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            var asker = Sender;
            try
            {
                asker.Tell(new VersionLine((StateMachineBase)machine.NewActor(), Context.System.Serialization, static older => older.NewActor()));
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
