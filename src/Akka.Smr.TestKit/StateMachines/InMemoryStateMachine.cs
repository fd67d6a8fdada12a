using System.Buffers;
using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Scheduling;
using Akka.Smr.StateMachines.Snapshots;

namespace Akka.Smr.TestKit.StateMachines;

/// <summary>
/// A user's state machine that nobody replicates: one copy in one thread, given one command after the other. It runs the same handlers
/// with the same bytes as a replica does.
/// </summary>
internal sealed class InMemoryStateMachine
{
    private static readonly Config Quiet = ConfigurationFactory.ParseString("akka.actor.provider = local");

    private readonly Props _props;
    private readonly SimulatedWorld _world = new(0);
    private readonly List<(Entry Entry, DoneCommand Command, int Version)> _done = [];
    private (IReadOnlyList<byte[]> Parts, int Version)? _restored;
    private StateMachineVersions? _versions;
    private readonly List<FilledChunk> _published = [];

    /// <summary>Makes the machine in its first state.</summary>
    /// <param name="machine">What makes it.</param>
    /// <param name="config">Of serializers for its messages, as its nodes have it.</param>
    /// <exception cref="InvalidOperationException">It is no state machine, or its constructor throws.</exception>
    public InMemoryStateMachine(Props machine, Config? config)
    {
        _props = machine;
        System = StartSystem(_world, config);
        Renew();
    }

    /// <summary>Starts an actor system that is good for serializers, and for nothing else.</summary>
    public static ActorSystem StartSystem(SimulatedWorld world, Config? config) => world.AddNode("alone", Quiet.WithFallback(config ?? Config.Empty)).Start();

    /// <summary>The actor system by whose serializers it reads and writes.</summary>
    public ActorSystem System { get; }

    /// <summary>The user's name for it.</summary>
    public string Name => _props.Type.Name;

    /// <summary>Where the last command stood.</summary>
    public Position Position { get; private set; }

    private StateMachineVersions Versions => _versions!;

    private DeclaredSnapshot Snapshot => Versions.Current.Declared;

    /// <summary>Whether it takes such a message as a query, and not as a command.</summary>
    /// <exception cref="ArgumentException">It does not take it.</exception>
    public bool TakesAsQuery(object message)
    {
        ArgumentNullException.ThrowIfNull(message);
        var type = message.GetType();
        return Versions.Newest.Definition.Handlers.Find(type)?.IsQuery ?? throw new ArgumentException(
            $"{Name} takes no {type.Name}. Declare it in the constructor of {Name}, by Command<{type.Name}>(...) or Query<{type.Name}>(...), or don't send it.");
    }

    /// <summary>The bytes of a message, as a client of its group would send them.</summary>
    public byte[] Encode(object message) => UserPayload.Encode(System.Serialization, message, PayloadUse.Request, PayloadFormatVersion.Second);

    /// <summary>Goes on in another version, if it is a later one.</summary>
    public void SwitchTo(int version)
    {
        if (version > Versions.InForce)
            Versions.Switch(version);
    }

    /// <summary>Runs a command; of a timer, what the timer was set for, and of a call to the outside, its answer.</summary>
    /// <exception cref="SimulationException">A timer has gone off early or too often, or a call was answered twice.</exception>
    public Answer Run(Entry entry, ReadOnlyMemory<byte> body)
    {
        if (entry.Kind.Unchecked == EntryKind.TimeDue)
        {
            body = Versions.Agenda.TakeDue(entry.ClusterTimeTicks)?.Command
                ?? throw new SimulationException($"a timer of {Name} has gone off at index {entry.Index} of the log, and none was due.");
        }
        else if (entry.Kind.Unchecked == EntryKind.EffectAnswer && EffectResult.TryDecode(entry.Payload, out var answer))
        {
            body = Versions.Agenda.TakeAnswer(answer)
                ?? throw new SimulationException($"{Name} was given an answer to call {answer.Call} at index {entry.Index} of the log, and had one, or had not asked.");
        }

        var commands = Versions.Current.Commands;
        var outcome = commands.Command(entry, body, read: null);
        Position = new Position(entry.Id, entry.ClusterTimeTicks, entry.UtcTicks);
        if (Versions.Agenda.Feed.TakeNews() is { } news)
            _published.AddRange(news.Closed);
        if (commands.IsSpoiled)
            StartOver();
        else if (commands.IsDone)
            _done.Add((entry, new DoneCommand(body, Versions.Agenda.Answers), Versions.InForce));
        return AnswerOf(outcome);
    }

    /// <summary>Answers a query as of a position.</summary>
    public Answer Ask(ReadOnlyMemory<byte> query, in Position position) => AnswerOf(Versions.Current.Commands.Query(query, position));

    /// <summary>All events that it has published, as <see cref="EventBytes"/>, one by one.</summary>
    public List<byte[]> Published()
    {
        var events = new List<byte[]>();
        foreach (var chunk in _published.Select(static filled => filled.Events).Append(Versions.Agenda.Feed.State.Open.Events))
        {
            var rest = chunk;
            for (var before = rest; EventBytes.TryRead(ref rest, out _, out _); before = rest)
                events.Add(before[..^rest.Length].ToArray());
        }

        return events;
    }

    /// <summary>The objects that a replica would save.</summary>
    public IReadOnlyList<object?> Parts()
    {
        var parts = new List<object?>();
        foreach (var _ in Snapshot.Take(part =>
        {
            parts.Add(part);
            return [];
        }))
        {
            // Each is asked for in turn, as when it is written.
        }

        return parts;
    }

    /// <summary>The whole state, part by part, as a replica would save it.</summary>
    public IReadOnlyList<byte[]> Save() => [.. Snapshot.Take(part => Versions.Current.Codec.Encode(part, PayloadFormatVersion.Second))];

    /// <summary>Replaces the state by a saved one, in the machine that is there or in a new one.</summary>
    public void Restore(IReadOnlyList<byte[]> parts, bool inNewMachine)
    {
        var version = Versions.InForce;
        if (inNewMachine)
            Renew();
        Versions.Restore(version);
        _restored = (parts, version);
        _done.Clear();
        Restore(parts);
    }

    private void Restore(IReadOnlyList<byte[]> parts)
    {
        Snapshot.BeginRestore();
        foreach (var part in parts)
            Snapshot.Restore(Versions.Current.Codec.Decode(part));
        Snapshot.EndRestore();
    }

    /// <summary>A handler has thrown half-way. A new machine that does again what was done has the state from before, and needs no snapshot for it.</summary>
    private void StartOver()
    {
        var version = Versions.InForce;
        Renew();
        if (_restored is { } restored)
        {
            Versions.Restore(restored.Version);
            Restore(restored.Parts);
        }

        foreach (var (entry, command, of) in _done)
        {
            SwitchTo(of);
            Versions.Current.Commands.Again(entry, command);
        }

        SwitchTo(version);
    }

    /// <summary>Makes another machine. What the last one had on its agenda is no matter of its own state, and stays.</summary>
    private void Renew()
    {
        var agenda = new ArrayBufferWriter<byte>();
        _versions?.Agenda.Save(agenda);
        var cradle = System.ActorOf(Props.Create(() => new Cradle(_props)));
        _versions = _world.RunUntil(cradle.Ask<object>("make"), TimeSpan.FromSeconds(10)) switch
        {
            StateMachineVersions made => made,
            Exception thrown => throw new InvalidOperationException($"The state machine {Name} can't be made: {thrown.Message}", thrown),
            var other => throw new InvalidOperationException($"{other.GetType()} is no state machine: derive it from StateMachineActor."),
        };
        _versions.Agenda.Load(agenda.WrittenMemory);
    }

    private Answer AnswerOf(in Outcome outcome) => outcome.Kind switch
    {
        ReplyKind.Done => Answer.Reply(UserPayload.Decode(System.Serialization, outcome.Payload)),
        _ => Answer.Failure(global::System.Text.Encoding.UTF8.GetString(outcome.Payload.Span)),
    };

    /// <summary>Only inside an actor can another be constructed. This one gives away what it makes, and ends.</summary>
    private sealed class Cradle(Props props) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            var asker = Sender;
            try
            {
                var made = props.NewActor();
                asker.Tell(made is StateMachineBase machine ? new StateMachineVersions(machine, Context.System.Serialization, static older => older.NewActor()) : made);
            }
            catch (Exception thrown)
            {
                asker.Tell(thrown);
            }

            Context.Stop(Self);
        }
    }
}
