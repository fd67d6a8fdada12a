using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Snapshot;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;

namespace Akka.Smr.Tests.Support;

/// <summary>Sets the faults of a <see cref="FaultySnapshotStore"/>. The store echoes this message once the faults are active.</summary>
internal sealed record StoreFaults
{
    /// <summary>No faults.</summary>
    public static StoreFaults None { get; } = new();

    /// <summary>Saving fails.</summary>
    public bool FailSaves { get; init; }

    /// <summary>Loading fails.</summary>
    public bool FailLoads { get; init; }

    /// <summary>Loads never complete.</summary>
    public bool HangLoads { get; init; }

    /// <summary>Saves are held, and continue when this is turned off.</summary>
    public bool HangSaves { get; init; }

    /// <summary>Like <see cref="HangSaves"/>, but only for snapshot manifests.</summary>
    public bool HangManifests { get; init; }

    /// <summary>Deletes everything in the store immediately.</summary>
    public bool Wipe { get; init; }

    /// <summary>Immediately deletes the pieces of all snapshots and keeps their manifests.</summary>
    public bool LosePieces { get; init; }

    /// <summary>Immediately deletes the manifests of all snapshots, as if none had been finished.</summary>
    public bool LoseManifests { get; init; }
}

/// <summary>Published when a <see cref="FaultySnapshotStore"/> holds a save.</summary>
internal sealed record SaveHeld(SnapshotMetadata Metadata);

/// <summary>An in-memory snapshot store that can be made to fail, hang or lose data.</summary>
internal sealed class FaultySnapshotStore : SnapshotStore
{
    public const string Config = """
        akka.persistence.snapshot-store.faulty {
          class = "Akka.Smr.Tests.Support.FaultySnapshotStore, Akka.Smr.Tests"
          circuit-breaker { max-failures = 1000000, call-timeout = 60s }
        }
        """;

    public const string PluginId = "akka.persistence.snapshot-store.faulty";

    private readonly List<SelectedSnapshot> _snapshots = [];
    private readonly List<TaskCompletionSource> _held = [];
    private readonly ActorSystem _system = Context.System;
    private StoreFaults _faults = StoreFaults.None;

    protected override bool ReceivePluginInternal(object message)
    {
        if (message is not StoreFaults faults)
            return false;

        _faults = faults;
        lock (_snapshots)
            _snapshots.RemoveAll(row => faults.Wipe || (faults.LosePieces && Is<SnapshotPiece>(row.Snapshot))
                || (faults.LoseManifests && Is<SnapshotManifest>(row.Snapshot)));

        if (faults is { HangSaves: false, HangManifests: false })
        {
            _held.ForEach(gate => gate.SetResult());
            _held.Clear();
        }

        Sender.Tell(message);
        return true;
    }

    /// <summary>Checks the type of a stored value. Other components store bytes in their own formats here too.</summary>
    private static bool Is<T>(object stored)
    {
        try
        {
            return StorageEnvelope.Read(stored) is T;
        }
        catch (SerializationException)
        {
            return false;
        }
    }

    protected override Task<SelectedSnapshot?> LoadAsync(
        string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken)
    {
        if (_faults.FailLoads)
            return Task.FromException<SelectedSnapshot?>(new IOException("unreadable"));
        if (_faults.HangLoads)
            return new TaskCompletionSource<SelectedSnapshot?>().Task;
        lock (_snapshots)
            return Task.FromResult(_snapshots.Where(s => Matches(s.Metadata, persistenceId, criteria)).MaxBy(s => s.Metadata.SequenceNr));
    }

    protected override async Task SaveAsync(SnapshotMetadata metadata, object snapshot, CancellationToken cancellationToken)
    {
        var faults = _faults;
        if (faults.HangSaves || (faults.HangManifests && Is<SnapshotManifest>(snapshot)))
        {
            var gate = new TaskCompletionSource();
            _held.Add(gate);
            _system.EventStream.Publish(new SaveHeld(metadata));
            await gate.Task;
        }

        if (faults.FailSaves)
            throw new IOException("disk on fire");
        lock (_snapshots)
        {
            _snapshots.RemoveAll(s => s.Metadata.PersistenceId == metadata.PersistenceId && s.Metadata.SequenceNr == metadata.SequenceNr);
            _snapshots.Add(new SelectedSnapshot(metadata, snapshot));
        }
    }

    protected override Task DeleteAsync(SnapshotMetadata metadata, CancellationToken cancellationToken) =>
        DeleteAsync(
            metadata.PersistenceId,
            new SnapshotSelectionCriteria(metadata.SequenceNr, DateTime.MaxValue, metadata.SequenceNr),
            cancellationToken);

    protected override Task DeleteAsync(string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken)
    {
        // Matches the behavior of Akka's in-memory store.
        if (criteria.MaxSequenceNr <= 0)
            criteria = new SnapshotSelectionCriteria(long.MaxValue);
        lock (_snapshots)
            _snapshots.RemoveAll(s => Matches(s.Metadata, persistenceId, criteria));
        return Task.CompletedTask;
    }

    private static bool Matches(SnapshotMetadata metadata, string persistenceId, SnapshotSelectionCriteria criteria) =>
        metadata.PersistenceId == persistenceId && metadata.SequenceNr >= criteria.MinSequenceNr
            && metadata.SequenceNr <= criteria.MaxSequenceNr;
}
