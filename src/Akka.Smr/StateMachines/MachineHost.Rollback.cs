using Akka.Event;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines.Snapshots;

namespace Akka.Smr.StateMachines;

/// <summary>Rolls the state back to what it was before a command whose handler threw.</summary>
internal sealed partial class MachineHost
{
    // Null for a state machine whose handlers do not mutate the state.
    private RollbackLog? _rollback;

    // Whether checkpoints of a state other than the initial one can be relied on; see CheckpointRestoreException.
    private readonly bool _trustsCheckpoints;

    /// <summary>Starts an empty rollback log. The base may be supplied later.</summary>
    private void BeginRollbackLog(Checkpoint? @base)
    {
        _rollback = _versions.CurrentOrNull is { Definition.Accept: null } ? new RollbackLog(_settings) : null;
        if (@base is not null)
            _rollback?.Advance(@base);
    }

    private void RecordForRollback(Entry entry)
    {
        _rollback!.Add(entry, _entries.Done);
        if (_rollback.IsCheckpointDue && _trustsCheckpoints)
            TakeCheckpoint();
    }

    /// <summary>Rolls the state back. Returns false if the base must first be read from the store.</summary>
    private bool RollBack()
    {
        if (_rollback!.Checkpoint is { } checkpoint)
        {
            Restore(checkpoint);
            ReplaySinceBase();
            return true;
        }

        var (snapshot, store) = _rollback.Stored!.Value;
        BeginReading(snapshot, store, isRollback: true);
        return false;
    }

    /// <summary>
    /// Replays the commands that succeeded since the base, which has just been restored. Replies, sessions and the digest stay as they are,
    /// because the failed command touched only the user's state. A new checkpoint saves the next exception from repeating this work.
    /// </summary>
    private void ReplaySinceBase()
    {
        foreach (var (entry, command) in _rollback!.Since)
            _versions.Current.Commands.Replay(entry, command);
        if (_rollback.Since.Count > 0 && !_rollback.IsLarge && _trustsCheckpoints)
            TakeCheckpoint();
    }

    private void Restore(Checkpoint checkpoint)
    {
        try
        {
            checkpoint.Restore(_versions.Current.Declared, _versions.Current.Codec);
        }
        catch (Exception thrown) when (_trustsCheckpoints && checkpoint.At > LogIndex.Zero)
        {
            throw new CheckpointRestoreException(checkpoint.At, thrown);
        }
    }

    private void TakeCheckpoint()
    {
        try
        {
            if (Checkpoint.Take(_versions.Current.Declared, _versions.Current.Codec, _entries.Position.At.Index,
                _settings.RollbackCheckpointBytes) is { } checkpoint)
            {
                _rollback!.Advance(checkpoint);
                if (checkpoint.Loss is { } loss)
                    _versions.Current.Definition.Losses.ReportState(loss);
                return;
            }
        }
        catch (Exception thrown)
        {
            // The state and the older checkpoint are still valid. Each rollback replays everything since that checkpoint.
            _log.Error(
                thrown,
                "The state machine of group {0} could not take a checkpoint at {1}, so rolling back after an exception in a handler will "
                + "be slow. {2}", _settings.Name, _entries.Position.At,
                thrown is UnreadablePartException ? $"{thrown.Message} {UnreadablePartException.RemedyForLiveState}" : thrown.Message);
        }

        _rollback!.MarkLarge();
    }
}

/// <summary>
/// The user's code threw while restoring a state that it had saved. The log that produced the state still exists, so a new instance replays
/// it and rolls back only to the state that it started with.
/// </summary>
internal sealed class CheckpointRestoreException(LogIndex at, Exception cause)
    : Exception($"The state machine could not restore its own state as of {at}: {cause.Message}", cause);
