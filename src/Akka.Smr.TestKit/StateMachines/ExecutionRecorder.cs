using System.Text;
using Akka.Actor;
using Akka.Smr.Protocol.Keys;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.TestKit.StateMachines;

/// <summary>
/// Records the commands that the replicas of a state machine execute, with their log indexes. It is independent of the protocol, so it
/// reveals a command that is executed at two indexes, or by one replica and not by another.
/// </summary>
internal sealed class ExecutionRecorder
{
    private readonly SortedDictionary<long, ExecutedCommand> _commands = [];
    private readonly SortedDictionary<long, Position> _queries = [];

    /// <summary>The executed commands, in log order.</summary>
    public IEnumerable<ExecutedCommand> Commands => _commands.Values;

    /// <summary>The log positions at which replicas answered queries, in order.</summary>
    public IReadOnlyCollection<Position> Queries => _queries.Values;

    /// <summary>Describes the first index at which two replicas executed different commands; null if there is none.</summary>
    public string? Contradiction { get; private set; }

    /// <summary>Wraps the state machine's props so that its executions are recorded.</summary>
    public Props Watch(Props machine) => Props.CreateBy(new Producer(machine, this)).WithDeploy(machine.Deploy);

    private void OnCommand(Entry entry, int version)
    {
        if (!_commands.TryGetValue(entry.Index.Value, out var known))
            _commands.Add(entry.Index.Value, ExecutedCommand.Of(entry) with { Version = version });
        else if (known.Entry.Hash != entry.Hash)
            Contradiction ??= $"two replicas have run different commands at index {entry.Index}";
    }

    private void OnQuery(Position position) => _queries.TryAdd(position.At.Index.Value, position);

    private sealed class Producer(Props machine, ExecutionRecorder recorder) : IIndirectActorProducer
    {
        public Type ActorType => machine.Type;

        public ActorBase Produce()
        {
            var made = machine.NewActor();
            if (made is StateMachineBase watched)
                (watched.Apply.CommandEntered, watched.Apply.QueryEntered) = (recorder.OnCommand, recorder.OnQuery);
            return made;
        }

        public void Release(ActorBase actor)
        {
        }
    }
}

/// <summary>A command that a replica has executed.</summary>
/// <param name="Entry">The command's log entry.</param>
/// <param name="Session">The name of the client's session; empty if the client gave none.</param>
/// <param name="Sequence">The command's sequence number in the session.</param>
/// <param name="Body">The message that the user sent.</param>
internal sealed record ExecutedCommand(Entry Entry, string Session, long Sequence, ReadOnlyMemory<byte> Body)
{
    /// <summary>The version of the state machine that executed the command.</summary>
    public int Version { get; init; } = 1;

    public static ExecutedCommand Of(Entry entry) =>
        (entry.Kind == EntryKind.SessionCommand || entry.Kind.Unchecked == EntryKind.VettedSessionCommand)
        && SessionCommand.TryDecode(entry.Payload, out var command)
            ? new ExecutedCommand(entry, Encoding.UTF8.GetString(command.Name.Span), command.Sequence, KeyedPayload.CommandOf(command.Body))
            : new ExecutedCommand(entry, "", 0, entry.Kind.Unchecked == EntryKind.EffectAnswer
                && EffectResult.TryDecode(entry.Payload, out var answer)
                ? answer.Command : entry.Payload);
}
