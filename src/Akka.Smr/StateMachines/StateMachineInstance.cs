using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines.Decisions;
using Akka.Smr.StateMachines.Snapshots;
using Akka.Smr.StateMachines.Watchdog;

namespace Akka.Smr.StateMachines;

/// <summary>One version of the user's state machine, with everything needed to run it.</summary>
internal sealed class StateMachineInstance
{
    // The state that the constructor created. Every group starts from it and can be reset to it.
    private readonly Checkpoint _initial;
    private readonly Akka.Serialization.Serialization _serialization;
    private readonly NonDeterministicFailure _failureClassifier;

    public StateMachineInstance(
        StateMachineBase machine, Akka.Serialization.Serialization serialization, NonDeterministicFailure failureClassifier)
    {
        (_serialization, _failureClassifier) = (serialization, failureClassifier);
        Machine = machine;
        Definition = machine.Definition;
        Declared = Definition.Snapshot ?? throw new InvalidOperationException(
            "The state machine declares no Snapshot in its constructor. Declare one: the log cannot be compacted without it.");
        Codec = new StateCodec(serialization, Declared.PartType);
        Commands = new CommandRunner(Definition, machine.Apply, serialization, failureClassifier);
        Decisions = Definition.Decider is null ? null : new DecisionRunner(Definition, machine.Apply, serialization);
        try
        {
            _initial = Checkpoint.Take(Declared, Codec, LogIndex.Zero, long.MaxValue)!;
        }
        catch (UnreadablePartException unreadable)
        {
            throw new InvalidOperationException(
                $"The state machine's Snapshot can't be used: {unreadable.Message} {UnreadablePartException.RemedyForLiveState}",
                unreadable);
        }
    }

    public StateMachineBase Machine { get; }

    public MachineDefinition Definition { get; }

    public DeclaredSnapshot Declared { get; }

    public StateCodec Codec { get; }

    public CommandRunner Commands { get; }

    /// <summary>Null if the state machine does not support decisions.</summary>
    public DecisionRunner? Decisions { get; }

    /// <summary>Creates the reader with which the replica actor validates commands.</summary>
    public CommandReader NewReader() => new(Definition.Handlers.Copy(), _serialization, _failureClassifier);

    /// <summary>Returns the initial state as a checkpoint at the given index.</summary>
    public Checkpoint InitialAt(LogIndex at) => _initial.MovedTo(at);

    /// <summary>Resets the state machine to its initial state.</summary>
    public Checkpoint ResetToInitial(LogIndex at)
    {
        var initial = InitialAt(at);
        initial.Restore(Declared, Codec);
        return initial;
    }

    /// <summary>Imports the state of the previous version. The state is serialized and deserialized, so no objects are shared.</summary>
    public void UpgradeFrom(StateMachineInstance previous)
    {
        Definition.Watch.EnterAs(HandlerKind.Upgrade);
        try
        {
            ResetToInitial(LogIndex.Zero);
            foreach (var part in previous.Declared.Take(
                part => previous.Codec.Encode(part, Protocol.Serialization.PayloadFormatVersion.Second)))
                Definition.Upgrade!.Import(previous.Codec.Decode(part));
        }
        finally
        {
            Definition.Watch.Exit();
        }
    }
}
