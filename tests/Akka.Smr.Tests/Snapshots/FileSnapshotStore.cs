using Akka.Persistence;
using Akka.Persistence.Snapshot;

namespace Akka.Smr.Tests.Snapshots;

/// <summary>
/// A snapshot store that keeps only file offsets in memory, so that memory tests do not measure the store. It never flushes, and its data
/// is deleted when the actor stops.
/// </summary>
public sealed class FileSnapshotStore : SnapshotStore
{
    /// <summary>HOCON that makes this the system's snapshot store.</summary>
    public const string Config = """
        akka.persistence.snapshot-store {
          plugin = akka.persistence.snapshot-store.file
          file {
            class = "Akka.Smr.Tests.Snapshots.FileSnapshotStore, Akka.Smr.Tests"
            circuit-breaker {
              max-failures = 1000000
              call-timeout = 1h
            }
          }
        }
        """;

    private readonly Akka.Serialization.Serialization _serialization = Context.System.Serialization;
    private readonly Dictionary<string, SortedList<long, Location>> _locations = [];
    private readonly Lock _gate = new();
    private readonly string _path = Path.GetTempFileName();
    private long _end;

    /// <inheritdoc />
    protected override void PostStop()
    {
        File.Delete(_path);
        base.PostStop();
    }

    /// <inheritdoc />
    protected override Task<SelectedSnapshot?> LoadAsync(
        string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            var found = LocationsOf(persistenceId).Where(location => location.Key <= criteria.MaxSequenceNr).LastOrDefault();
            if (found.Value is not { } location)
                return Task.FromResult<SelectedSnapshot?>(null);
            var bytes = new byte[location.Length];
            using var file = File.OpenHandle(_path);
            if (RandomAccess.Read(file, bytes, location.Offset) < bytes.Length)
                throw new EndOfStreamException();
            return Task.FromResult<SelectedSnapshot?>(
                new SelectedSnapshot(location.Metadata, _serialization.Deserialize(bytes, location.Serializer, location.Manifest)));
        }
    }

    /// <inheritdoc />
    protected override Task SaveAsync(SnapshotMetadata metadata, object snapshot, CancellationToken cancellationToken)
    {
        var serializer = _serialization.FindSerializerFor(snapshot);
        var bytes = serializer.ToBinary(snapshot);
        var manifest = Akka.Serialization.Serialization.ManifestFor(serializer, snapshot);
        lock (_gate)
        {
            LocationsOf(metadata.PersistenceId)[metadata.SequenceNr] = new Location(
                metadata, _end, bytes.Length, serializer.Identifier, manifest);
            using var file = File.OpenHandle(_path, FileMode.Open, FileAccess.Write);
            RandomAccess.Write(file, bytes, _end);
            _end += bytes.Length;
        }

        return Task.CompletedTask;
    }

    /// <inheritdoc />
    protected override Task DeleteAsync(SnapshotMetadata metadata, CancellationToken cancellationToken)
    {
        lock (_gate)
            LocationsOf(metadata.PersistenceId).Remove(metadata.SequenceNr);
        return Task.CompletedTask;
    }

    /// <inheritdoc />
    protected override Task DeleteAsync(string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            var locations = LocationsOf(persistenceId);
            foreach (var number in locations.Keys.Where(number => number <= criteria.MaxSequenceNr).ToList())
                locations.Remove(number);
        }

        return Task.CompletedTask;
    }

    private SortedList<long, Location> LocationsOf(string persistenceId)
    {
        if (!_locations.TryGetValue(persistenceId, out var locations))
            _locations.Add(persistenceId, locations = []);
        return locations;
    }

    private sealed record Location(SnapshotMetadata Metadata, long Offset, int Length, int Serializer, string Manifest);
}
