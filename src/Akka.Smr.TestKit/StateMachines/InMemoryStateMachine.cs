using System.Buffers;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Scheduling;
using Akka.Smr.Storage.Tables;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.TestKit.StateMachines;

/// <summary>
/// A user's state machine without replication: one copy on one thread, which executes commands in sequence. It runs the same handlers on
/// the same bytes as a replica.
/// </summary>
internal sealed class InMemoryStateMachine
{
    private static readonly Config Quiet = ConfigurationFactory.ParseString("akka.actor.provider = local");

    private readonly Props _props;
    private readonly bool _checksAllMessages;
    private readonly SimulatedWorld _world = new(0);
    private readonly List<(Entry Entry, DoneCommand Command, int Version)> _done = [];
    private (IReadOnlyList<byte[]> Parts, int Version)? _restored;
    private StateMachineVersions? _versions;
    private string? _messageLoss;
    private readonly List<FilledChunk> _published = [];

    /// <summary>Creates the state machine in its initial state.</summary>
    /// <param name="machine">Creates the state machine.</param>
    /// <param name="config">The serializer configuration for its messages, as on its nodes.</param>
    /// <param name="checksAllMessages">True if <see cref="FindLoss"/> must cover all messages, and not only a sample.</param>
    /// <param name="setup">The setup of its actor system; null for none.</param>
    /// <exception cref="InvalidOperationException">It is no state machine, its constructor throws, or a handler can never run.</exception>
    public InMemoryStateMachine(Props machine, Config? config, bool checksAllMessages = false, ActorSystemSetup? setup = null)
    {
        (_props, _checksAllMessages) = (machine, checksAllMessages);
        System = StartSystem(_world, config, setup);
        Recreate();
        if (Versions.Newest.Definition is { HostedType: null } definition && definition.Handlers.Unreachable.FirstOrDefault() is { } first)
            throw new InvalidOperationException($"{Name}: {first}");
    }

    /// <summary>Starts an actor system that only provides serializers.</summary>
    public static ActorSystem StartSystem(SimulatedWorld world, Config? config, ActorSystemSetup? setup = null)
    {
        var node = world.AddNode("alone", Quiet.WithFallback(config ?? Config.Empty));
        node.Install(overrides: null, setup ?? ActorSystemSetup.Empty);
        return node.Start();
    }

    /// <summary>The actor system whose serializers the state machine uses.</summary>
    public ActorSystem System { get; }

    /// <summary>The name of the user's state machine type.</summary>
    public string Name => _props.Type.Name;

    /// <summary>The newest version that the state machine can run.</summary>
    public int Version => Versions.Newest.Definition.Version;

    /// <summary>The log position of the last command.</summary>
    public Position Position { get; private set; }

    private StateMachineVersions Versions => _versions!;

    private DeclaredSnapshot Snapshot => Versions.Current.Declared;

    /// <summary>True if the state machine handles the message as a query, false if as a command.</summary>
    /// <exception cref="ArgumentException">The state machine has no handler for the message.</exception>
    public bool IsQuery(object message)
    {
        ArgumentNullException.ThrowIfNull(message);
        var type = message.GetType();
        return Versions.Newest.Definition.Handlers.For(message)?.IsQuery ?? throw new ArgumentException(
            $"{Name} has no handler for {type.Name}. Declare Command<{type.Name}>(...) or Query<{type.Name}>(...) in the constructor of "
            + $"{Name}, or do not send this message.");
    }

    /// <summary>Serializes a message as a client of the group would.</summary>
    public byte[] Encode(object message) => UserPayload.Encode(System.Serialization, message, RulesFor.Message());

    /// <summary>Switches to the given version if it is later than the active one.</summary>
    public void SwitchTo(int version)
    {
        if (version > Versions.ActiveVersion)
            Versions.Switch(version);
    }

    /// <summary>Executes a command. For a timer entry, executes the timer's command; for an effect result, executes the reply.</summary>
    /// <exception cref="SimulationException">A timer fired early or too often, or an effect was answered twice.</exception>
    public Answer Run(Entry entry, ReadOnlyMemory<byte> body)
    {
        if (entry.Kind.Unchecked == EntryKind.TimeDue)
        {
            body = Versions.ScheduledWork.TakeDue(entry.ClusterTimeTicks, entry.Kind.IsChecked)?.Command
                ?? throw new SimulationException($"a timer of {Name} fired at index {entry.Index} of the log, but none was due.");
        }
        else if (entry.Kind.Unchecked == EntryKind.EffectAnswer && EffectResult.TryDecode(entry.Payload, out var answer))
        {
            body = Versions.ScheduledWork.CompleteEffect(answer)
                ?? throw new SimulationException(
                    $"{Name} received a result for effect {answer.EffectId} at index {entry.Index} of the log, but that effect was already "
                    + $"answered or never requested.");
        }

        var commands = Versions.Current.Commands;
        var outcome = commands.Command(entry, body, read: null);
        Position = new Position(entry.Id, entry.ClusterTimeTicks, entry.UtcTicks);
        if (Versions.ScheduledWork.Feed.TakeUpdate() is { } update)
            _published.AddRange(update.Closed);
        if (commands.NeedsRollback)
            RebuildByReplay();
        else if (commands.IsDone)
            _done.Add((entry, new DoneCommand(body, Versions.ScheduledWork.TimerAnswers), Versions.ActiveVersion));
        return AnswerOf(outcome);
    }

    /// <summary>Answers a query at a log position.</summary>
    public Answer Ask(ReadOnlyMemory<byte> query, in Position position) => AnswerOf(Versions.Current.Commands.Query(query, position));

    /// <summary>Returns all published events, each encoded as <see cref="EventBytes"/>.</summary>
    public List<byte[]> Published()
    {
        var events = new List<byte[]>();
        foreach (var chunk in _published.Select(static filled => filled.Events).Append(Versions.ScheduledWork.Feed.State.Open.Events))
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
            // Enumerating requests each part in turn, as when a snapshot is written.
        }

        foreach (var table in Versions.Current.Definition.Tables)
            parts.AddRange(table.All().Select(row => new TableEntry(table.Name, row.Key, row.Value)));
        return parts;
    }

    /// <summary>The whole state, part by part, as a replica would save it. The rows of tables are the last part.</summary>
    public IReadOnlyList<byte[]> Save()
    {
        List<byte[]> parts = [.. Snapshot.Take(part => Versions.Current.Codec.Encode(part, PayloadFormatVersion.Fourth))];
        if (Versions.Rows?.Scan([], null, int.MaxValue) is { } rows)
            parts.Add(new TablePage(PageStatus.Partial, CopyPosition.Start, [.. rows.Select(static row => new TableChange(row))]).Encode());
        return parts;
    }

    /// <summary>
    /// Returns the message with which a replica would report that the state, or a timer message, effect or event so far, loses content in
    /// serialization; null if nothing does.
    /// </summary>
    public string? FindLoss()
    {
        var codec = Versions.Current.Codec;
        try
        {
            return Snapshot.TakeWithOriginals(part => codec.Encode(part, PayloadFormatVersion.Fourth))
                .Select(taken => codec.FindLoss(taken.Part, taken.Bytes)?.Message).FirstOrDefault(static loss => loss is not null)
                ?? _messageLoss;
        }
        catch (Exception thrown) when (thrown is not OutOfMemoryException)
        {
            // A state that cannot be serialized at all loses nothing, and fails where it is saved.
            return _messageLoss;
        }
    }

    /// <summary>Replaces the state with a saved one, in the existing instance or in a new one.</summary>
    public void Restore(IReadOnlyList<byte[]> parts, bool inNewMachine)
    {
        var version = Versions.ActiveVersion;
        if (inNewMachine)
            Recreate();
        Versions.Restore(version);
        _restored = (parts, version);
        _done.Clear();
        Restore(parts);
    }

    private void Restore(IReadOnlyList<byte[]> parts)
    {
        if (Versions.Rows is { } rows)
        {
            rows.Reset(null);
            foreach (var change in TablePage.Decode(parts[^1]).Changes)
                rows.Load(change.Row);
        }

        Snapshot.BeginRestore();
        foreach (var part in parts.SkipLast(Versions.Rows is null ? 0 : 1))
            Snapshot.Restore(Versions.Current.Codec.Decode(part));
        Snapshot.EndRestore();
    }

    /// <summary>
    /// Recovers from a handler that threw partway. A new instance replays the executed commands to rebuild the previous state, which needs
    /// no snapshot.
    /// </summary>
    private void RebuildByReplay()
    {
        var version = Versions.ActiveVersion;
        Recreate();
        if (_restored is { } restored)
        {
            Versions.Restore(restored.Version);
            Restore(restored.Parts);
        }

        foreach (var (entry, command, of) in _done)
        {
            SwitchTo(of);
            Versions.Current.Commands.Replay(entry, command);
        }

        SwitchTo(version);
    }

    /// <summary>Creates a new instance. Pending timers and effects are not part of the user's state and are carried over.</summary>
    private void Recreate()
    {
        var scheduledWork = new ArrayBufferWriter<byte>();
        _versions?.ScheduledWork.Save(scheduledWork);
        var factory = System.ActorOf(Props.Create(() => new InstanceFactory(_props)));
        _versions = _world.RunUntil(factory.Ask<object>("make"), TimeSpan.FromSeconds(10)) switch
        {
            StateMachineVersions made => made,
            Exception thrown =>
                throw new InvalidOperationException($"The state machine {Name} cannot be created: {thrown.Message}", thrown),
            var other =>
                throw new InvalidOperationException($"{other.GetType()} is not a state machine: derive it from StateMachineActor."),
        };
        _versions.ScheduledWork.Load(scheduledWork.WrittenMemory);
        _versions.ScheduledWork.Encoder.Sample = new MessageCheck { ChecksAll = _checksAllMessages };
        _versions.ReportLossesTo(loss => _messageLoss ??= loss, LossyStateHandling.Block, isGroupChecked: true);
    }

    private Answer AnswerOf(in Outcome outcome) => outcome.Kind == ReplyKind.Done
        ? Answer.Reply(UserPayload.Decode(System.Serialization, outcome.Payload))
        : Answer.Failure(global::System.Text.Encoding.UTF8.GetString(outcome.Payload.Span));

    /// <summary>A row of a table, as a part of the state.</summary>
    private sealed record TableEntry(string Table, object Key, object? Value);

    /// <summary>Constructs the state machine, which is possible only inside an actor. Replies with the instance and stops.</summary>
    private sealed class InstanceFactory(Props props) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            var requester = Sender;
            try
            {
                var made = props.NewActor();
                requester.Tell(made is StateMachineBase machine
                    ? new StateMachineVersions(machine, Context.System.Serialization, static older => older.NewActor())
                    : made);
            }
            catch (Exception thrown)
            {
                requester.Tell(thrown);
            }

            Context.Stop(Self);
        }
    }
}
