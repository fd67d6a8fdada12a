using Akka.Event;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines.Snapshots;

namespace Akka.Smr.StateMachines;

/// <summary>Bringing back the state as it was before a command whose handler threw.</summary>
internal sealed partial class MachineHost
{
    // How the state is rolled back; null for a machine whose handlers do not change it.
    private RollbackLog? _rollback;

    // Whether a checkpoint of a state that has run may be relied on; see UselessCheckpointException.
    private readonly bool _trustsCheckpoints;

    /// <summary>Begins with nothing to run again. The base may follow.</summary>
    private void BeginRollbackLog(Checkpoint? @base)
    {
        _rollback = _versions.Present is { Definition.Accept: null } ? new RollbackLog(_settings) : null;
        if (@base is not null)
            _rollback?.Advance(@base);
    }

    private void Keep(Entry entry)
    {
        _rollback!.Keep(entry, _entries.Done);
        if (_rollback.IsCheckpointDue && _trustsCheckpoints)
            TakeCheckpoint();
    }

    /// <summary>Rolls the state back; false if it must be read from the store first.</summary>
    private bool RollBack()
    {
        if (_rollback!.Checkpoint is { } checkpoint)
        {
            Restore(checkpoint);
            RunAgain();
            return true;
        }

        var (snapshot, store) = _rollback.Stored!.Value;
        BeginReading(snapshot, store, isRollback: true);
        return false;
    }

    /// <summary>
    /// The state is the base: runs what has succeeded since. Replies, sessions and digest stay as they are, for only the user's state
    /// was touched by the command that threw. Another checkpoint saves the next exception the same work.
    /// </summary>
    private void RunAgain()
    {
        foreach (var (entry, command) in _rollback!.Since)
            _versions.Current.Commands.Again(entry, command);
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
            throw new UselessCheckpointException(checkpoint.At, thrown);
        }
    }

    private void TakeCheckpoint()
    {
        try
        {
            if (Checkpoint.Take(_versions.Current.Declared, _versions.Current.Codec, _entries.Position.At.Index, _settings.RollbackCheckpointBytes) is { } checkpoint)
            {
                _rollback!.Advance(checkpoint);
                return;
            }
        }
        catch (Exception thrown)
        {
            // The state is good, and so is the older checkpoint: each rollback runs again what came since.
            _log.Error(
                thrown, "The state machine of group {0} could not take a checkpoint at {1}, which makes exceptions in its handlers dear. {2}", _settings.Name, _entries.Position.At,
                thrown is UnreadablePartException ? $"{thrown.Message} {UnreadablePartException.WhileItLives}" : thrown.Message);
        }

        _rollback!.FoundLarge();
    }
}

/// <summary>
/// The user's own code threw when it was given back a state that it had saved. The log that made the state is still there: another
/// machine runs it again, and rolls back to nothing but what it began with.
/// </summary>
internal sealed class UselessCheckpointException(LogIndex at, Exception cause)
    : Exception($"It could not restore its own state as of {at}: {cause.Message}", cause);
