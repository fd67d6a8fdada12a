using Akka.Smr.Simulation.Linearizability;
using Akka.Smr.StateMachines;

namespace Akka.Smr.TestKit.Tests.Determinism;

/// <summary>A command or a query of the store: an operation as its client invoked it.</summary>
internal sealed record StoreCommand(long Id, OperationKind Kind, int Key, ulong Argument, ulong Expected);

/// <summary>A command that writes and then throws.</summary>
internal sealed record StoreFailure(long Id, int Key);

/// <summary>A query for the value of a key.</summary>
internal sealed record StoreQuery(int Key);

/// <summary>A query for how often each command was executed.</summary>
internal sealed record StoreRuns;

/// <summary>A reply with a single value.</summary>
internal sealed record StoreReply(ulong Value);

/// <summary>The reply to <see cref="StoreRuns"/>: the ids of all executed commands, once per execution.</summary>
internal sealed record StoreRunsReply(IReadOnlyList<long> Ids);

/// <summary>A part of a snapshot: the value of a key, or the id of an executed command.</summary>
internal sealed record StorePart(bool IsRun, long Key, ulong Value);

/// <summary>A state machine with mutable state: registers, and a list of all executed commands.</summary>
internal sealed class Store : StateMachineActor
{
    private readonly SortedDictionary<long, ulong> _values = [];
    private readonly List<long> _runs = [];

    public Store()
    {
        Command<StoreCommand>(command =>
        {
            _runs.Add(command.Id);
            var reply = Register.Run(
                command.Kind, _values.GetValueOrDefault(command.Key), command.Argument, command.Expected, out var next);
            _values[command.Key] = next;
            return new StoreReply(reply);
        });
        Command<StoreFailure>(command =>
        {
            _runs.Add(command.Id);
            _values[command.Key] = ulong.MaxValue;
            throw new InvalidOperationException("It fails when all is written.");
        });
        Query<StoreQuery>(query => new StoreReply(_values.GetValueOrDefault(query.Key)));
        Query<StoreRuns>(_ => new StoreRunsReply([.. _runs]));
        Snapshot(Parts, Clear, Restore);
    }

    private List<StorePart> Parts() =>
        [.. _values.Select(pair => new StorePart(false, pair.Key, pair.Value)), .. _runs.Select(id => new StorePart(true, id, 0))];

    private void Clear()
    {
        _values.Clear();
        _runs.Clear();
    }

    private void Restore(StorePart part)
    {
        if (part.IsRun)
            _runs.Add(part.Key);
        else
            _values[part.Key] = part.Value;
    }
}
