using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines.Snapshots;

namespace Akka.Smr.StateMachines;

/// <summary>A user's state machine of one version, with all that it takes to run it.</summary>
internal sealed class StateMachineInstance
{
    // The state that the constructor has made is where everything begins, and where it can be brought back to.
    private readonly Checkpoint _initial;
    private readonly Akka.Serialization.Serialization _serialization;
    private readonly NonDeterministicFailure _oneSided;

    public StateMachineInstance(StateMachineBase machine, Akka.Serialization.Serialization serialization, NonDeterministicFailure oneSided)
    {
        (_serialization, _oneSided) = (serialization, oneSided);
        Machine = machine;
        Definition = machine.Definition;
        Declared = Definition.Snapshot ?? throw new InvalidOperationException(
            "The state machine declares no Snapshot in its constructor. Without one its log could never be compacted.");
        Codec = new StateCodec(serialization, Declared.PartType);
        Commands = new CommandRunner(Definition, machine.Apply, serialization, oneSided);
        try
        {
            _initial = Checkpoint.Take(Declared, Codec, LogIndex.Zero, long.MaxValue)!;
        }
        catch (UnreadablePartException unreadable)
        {
            throw new InvalidOperationException($"The state machine's Snapshot can't be used: {unreadable.Message} {UnreadablePartException.WhileItLives}", unreadable);
        }
    }

    public StateMachineBase Machine { get; }

    public MachineDefinition Definition { get; }

    public DeclaredSnapshot Declared { get; }

    public StateCodec Codec { get; }

    public CommandRunner Commands { get; }

    /// <summary>By which the replica judges commands, in its own actor.</summary>
    public CommandReader NewReader() => new(Definition.Handlers.Copy(), _serialization, _oneSided);

    /// <summary>The state that the constructor has made, as that of an entry.</summary>
    public Checkpoint InitialAt(LogIndex at) => _initial.MovedTo(at);

    /// <summary>Brings that state back.</summary>
    public Checkpoint BeginAnew(LogIndex at)
    {
        var initial = InitialAt(at);
        initial.Restore(Declared, Codec);
        return initial;
    }

    /// <summary>Takes over the state of the version before. It goes through its bytes: nothing of it is shared.</summary>
    public void TakeOver(StateMachineInstance before)
    {
        BeginAnew(LogIndex.Zero);
        foreach (var part in before.Declared.Take(part => before.Codec.Encode(part, Protocol.Serialization.PayloadFormatVersion.Second)))
            Definition.Upgrade!.Take(before.Codec.Decode(part));
    }
}
