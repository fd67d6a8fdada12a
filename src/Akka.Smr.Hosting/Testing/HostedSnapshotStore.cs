using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Snapshot;
using Akka.Shared;

namespace Akka.Smr.Hosting.Testing;

/// <summary>The snapshot store in memory that all nodes of a <see cref="HostedCluster"/> share.</summary>
internal sealed class HostedSnapshotStore(Config config) : MemorySnapshotStore
{
    public static readonly string TypeName =
        $"{typeof(HostedSnapshotStore).FullName}, {typeof(HostedSnapshotStore).Assembly.GetName().Name}";

    private readonly ActorSystem _system = Context.System;

    protected override SnapshotStorage Storage { get; } = KeptStorage.Of<SnapshotStorage>(config);

    protected override Task SaveAsync(SnapshotMetadata metadata, object snapshot, CancellationToken cancellationToken)
    {
        ShardingPayloads.OnWriting(_system, snapshot);
        return base.SaveAsync(metadata, snapshot, cancellationToken);
    }

    protected override async Task<SelectedSnapshot?> LoadAsync(
        string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken) =>
        await base.LoadAsync(persistenceId, criteria, cancellationToken).ConfigureAwait(false) is { } found
            ? new SelectedSnapshot(found.Metadata, ShardingPayloads.Read(_system, found.Snapshot))
            : null;
}
