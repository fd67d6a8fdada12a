using System.Text;
using Akka.Actor;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.TestKit.StateMachines;

/// <summary>
/// Sees what the replicas of a state machine run, and where in the log it stands. It knows nothing from the protocol: a command that is
/// run at two places, or by one replica and not by another, shows here.
/// </summary>
internal sealed class ExecutionRecorder
{
    private readonly SortedDictionary<long, RunCommand> _commands = [];
    private readonly SortedDictionary<long, Position> _queries = [];

    /// <summary>The commands that were run, by their places in the log.</summary>
    public IEnumerable<RunCommand> Commands => _commands.Values;

    /// <summary>Where the replicas stood when they answered queries, in order.</summary>
    public IReadOnlyCollection<Position> Queries => _queries.Values;

    /// <summary>Two replicas that have run different commands at one place, in a sentence; null if none have.</summary>
    public string? Contradiction { get; private set; }

    /// <summary>The same state machine, watched.</summary>
    public Props Watch(Props machine) => Props.CreateBy(new Producer(machine, this)).WithDeploy(machine.Deploy);

    private void Ran(Entry entry, int version)
    {
        if (!_commands.TryGetValue(entry.Index.Value, out var known))
            _commands.Add(entry.Index.Value, RunCommand.Of(entry) with { Version = version });
        else if (known.Entry.Hash != entry.Hash)
            Contradiction ??= $"two replicas have run different commands at index {entry.Index}";
    }

    private void Asked(Position position) => _queries.TryAdd(position.At.Index.Value, position);

    private sealed class Producer(Props machine, ExecutionRecorder witness) : IIndirectActorProducer
    {
        public Type ActorType => machine.Type;

        public ActorBase Produce()
        {
            var made = machine.NewActor();
            if (made is StateMachineBase watched)
                (watched.Apply.CommandEntered, watched.Apply.QueryEntered) = (witness.Ran, witness.Asked);
            return made;
        }

        public void Release(ActorBase actor)
        {
        }
    }
}

/// <summary>A command that a replica has run.</summary>
/// <param name="Entry">Where it stands.</param>
/// <param name="Session">The name of its client's session; empty for a client that gave none.</param>
/// <param name="Sequence">Its number in the session.</param>
/// <param name="Body">What the user has sent.</param>
internal sealed record RunCommand(Entry Entry, string Session, long Sequence, ReadOnlyMemory<byte> Body)
{
    /// <summary>The version of the state machine that has run it.</summary>
    public int Version { get; init; } = 1;

    public static RunCommand Of(Entry entry) =>
        (entry.Kind == EntryKind.SessionCommand || entry.Kind.Unchecked == EntryKind.VettedSessionCommand)
        && SessionCommand.TryDecode(entry.Payload, out var command)
            ? new RunCommand(entry, Encoding.UTF8.GetString(command.Name.Span), command.Sequence, command.Body)
            : new RunCommand(entry, "", 0, entry.Kind.Unchecked == EntryKind.EffectAnswer && EffectResult.TryDecode(entry.Payload, out var answer)
                ? answer.Command : entry.Payload);
}
