using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines.Pipeline;
using Akka.Smr.StateMachines.Schema;
using Akka.Smr.StateMachines.Snapshots;
using Akka.Smr.StateMachines.Watchdog;
using Akka.Smr.Values.Copies;
using Akka.Smr.Values.Json.Collections;
using Akka.Smr.Values.Losses;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.StateMachines;

/// <summary>One version of the user's state machine, with everything needed to run it.</summary>
internal sealed class StateMachineInstance
{
    // The state that the constructor created. Every group starts from it and can be reset to it.
    private readonly Checkpoint _initial;
    private readonly Checkpoint? _initialWithoutComparers;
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
        Codec = new StateCodec(serialization, Declared.PartType) { ReadersHave = one => Definition.Runner?.Level.Has(one) ?? true };
        Types = new RecordedTypes(machine, serialization);
        Commands = new CommandRunner(Definition, machine.Apply, serialization, failureClassifier);
        Decisions = Definition.Decider is null ? null : new DecisionRunner(Definition, machine.Apply, serialization);
        try
        {
            _initial = Checkpoint.Take(Declared, Codec, LogIndex.Zero, long.MaxValue)!;
            if (_initial.Parts.Any(static part => ComparerMarks.MayBeIn(part.Span)))
                _initialWithoutComparers = TryTakeWithoutComparers();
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

    public RecordedTypes Types { get; }

    public CommandRunner Commands { get; }

    /// <summary>Null if the state machine does not support decisions.</summary>
    public DecisionRunner? Decisions { get; }

    /// <summary>Creates the reader with which the replica actor validates commands.</summary>
    public CommandReader NewReader() =>
        new(Definition.Handlers.Copy(), _serialization, _failureClassifier) { SnapshotType = Definition.Snapshot?.PartType };

    /// <summary>The serialization loss of the initial state; null if there is none.</summary>
    public StateLoss? InitialLoss => InitialAt(LogIndex.Zero).Loss;

    /// <summary>
    /// Returns the initial state as a checkpoint at the given index. Release 1.0.0 starts from the deserialized form, so the logs of its
    /// groups must be applied to that.
    /// </summary>
    public Checkpoint InitialAt(LogIndex at) =>
        (Definition.Losses.IsChecked ? _initial : (_initialWithoutComparers ?? _initial).WithoutCopies()).MovedTo(at);

    /// <summary>Resets the state machine to its initial state.</summary>
    public Checkpoint ResetToInitial(LogIndex at)
    {
        var initial = InitialAt(at);
        initial.Restore(Declared, Codec);
        return initial;
    }

    /// <summary>
    /// Imports the state of the previous version. The state is serialized and deserialized, so no objects are shared. A part that would
    /// lose content is copied instead, unless a replica of release 1.0.0 may have applied the same entry.
    /// </summary>
    public void UpgradeFrom(StateMachineInstance previous)
    {
        Definition.Watch.EnterAs(HandlerKind.Upgrade);
        try
        {
            ResetToInitial(LogIndex.Zero);
            Definition.Upgrade!.Prepare?.Invoke(previous.Machine);
            var omitsComparers = previous.Definition.Runner?.Level.Has(Feature.StrictFormats) == false;
            using var rules = PayloadSession.Enter(RulesFor.Saving(omitsComparers));
            foreach (var (part, bytes) in previous.Declared.TakeWithOriginals(
                part => previous.Codec.Encode(part, PayloadFormatVersion.Fourth)))
            {
                // The comparison may fill caches of the copy that it inspects, so the import gets another.
                var loss = previous.Codec.IsCompared ? previous.Codec.FindLoss(part, bytes) : null;
                var isCopied = loss is not null && Definition.Losses.IsChecked;
                if (loss is not null && !isCopied)
                    Definition.Losses.Report(loss, $"Version {Definition.Version} has imported the state without this content.");
                Definition.Upgrade!.Import(isCopied ? StateCopy.Of(part) : previous.Codec.Decode(bytes));
            }
        }
        finally
        {
            Definition.Watch.Exit();
        }
    }

    private Checkpoint? TryTakeWithoutComparers()
    {
        using var rules = PayloadSession.Enter(RulesFor.Saving(omitsComparers: true));
        try
        {
            return Checkpoint.Take(Declared, Codec, LogIndex.Zero, long.MaxValue);
        }
        catch (UnreadablePartException)
        {
            // The keys have no order of their own, so no earlier version has started from this state.
            return null;
        }
    }
}
