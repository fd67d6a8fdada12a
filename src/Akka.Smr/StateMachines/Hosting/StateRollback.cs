using Akka.Actor;
using Akka.Event;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.StateMachines.Snapshots;

namespace Akka.Smr.StateMachines.Hosting;

/// <summary>Rolls the state back to what it was before a command whose handler threw.</summary>
internal sealed class StateRollback(MachineContext context)
{
    private readonly StateMachineVersions _versions = context.Versions;

    // Null for a state machine whose handlers do not mutate the state.
    private RollbackLog? _rollback;

    /// <summary>True if the active version needs rollbacks.</summary>
    public bool IsEnabled => _rollback is not null;

    /// <summary>Starts an empty rollback log. The base may be supplied later.</summary>
    public void Begin(Checkpoint? @base)
    {
        _rollback = _versions.CurrentOrNull is { Definition.Accept: null } ? new RollbackLog(context.Settings) : null;
        if (@base is not null)
            _rollback?.Advance(@base);
    }

    /// <summary>Takes an in-memory rollback base of any size, for a state of which the store holds no snapshot.</summary>
    public Checkpoint? TakeBase(LogIndex at) => _versions.Current is { Definition.Accept: null } current
        ? Checkpoint.Take(current.Declared, current.Codec, at, long.MaxValue)
        : null;

    /// <inheritdoc cref="RollbackLog.Reset" />
    public void Reset() => _rollback?.Reset();

    /// <inheritdoc cref="RollbackLog.Pack" />
    public void Pack(PackedEntries block) => _rollback?.Pack(block);

    /// <summary>Moves the base to an in-memory checkpoint.</summary>
    public void Advance(Checkpoint checkpoint) => _rollback?.Advance(checkpoint);

    /// <summary>Moves the base to a stored snapshot, because the state is too large for a checkpoint.</summary>
    public void Advance(SnapshotMeta snapshot, IActorRef store)
    {
        _rollback?.MarkLarge();
        _rollback?.Advance(snapshot, store);
    }

    /// <summary>Records or undoes the entry that has just run. Returns false if the base must first be read from the store.</summary>
    public bool TrySettle(Entry entry)
    {
        if (_rollback is null)
            return true;
        if (_versions.Current.Commands.IsDone)
            Record(entry);
        return !_versions.Current.Commands.NeedsRollback || RollBack();
    }

    /// <summary>
    /// Replays the commands that succeeded since the base, which has just been restored. Replies, sessions and the digest stay as they are,
    /// because the failed command touched only the user's state. A new checkpoint saves the next exception from repeating this work.
    /// </summary>
    public void ReplaySinceBase()
    {
        foreach (var (entry, command) in _rollback!.Since)
            _versions.Current.Commands.Replay(entry, command);
        if (_rollback.HasCommands && !_rollback.IsLarge && context.TrustsCheckpoints)
            TakeCheckpoint();
    }

    private void Record(Entry entry)
    {
        _rollback!.Add(entry, context.Entries.Done);
        if (_rollback.IsCheckpointDue && context.TrustsCheckpoints)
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
        context.BeginReading(snapshot, store, isRollback: true);
        return false;
    }

    private void Restore(Checkpoint checkpoint)
    {
        try
        {
            checkpoint.Restore(_versions.Current.Declared, _versions.Current.Codec);
        }
        catch (Exception thrown) when (context.TrustsCheckpoints && checkpoint.At > LogIndex.Zero)
        {
            throw new CheckpointRestoreException(checkpoint.At, thrown);
        }
    }

    private void TakeCheckpoint()
    {
        try
        {
            if (Checkpoint.Take(_versions.Current.Declared, _versions.Current.Codec, context.Entries.Position.At.Index,
                context.Settings.RollbackCheckpointBytes) is { } checkpoint)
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
            context.Log.Error(
                thrown,
                "The state machine of group {0} could not take a checkpoint at {1}, so rolling back after an exception in a handler will "
                + "be slow. {2}", context.Settings.Name, context.Entries.Position.At,
                thrown is UnreadablePartException ? $"{thrown.Message} {UnreadablePartException.RemedyForLiveState}" : thrown.Message);
        }

        _rollback!.MarkLarge();
    }
}
