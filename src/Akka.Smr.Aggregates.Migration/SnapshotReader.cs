using Akka.Actor;
using Akka.Persistence;

namespace Akka.Smr.Aggregates.Migration;

/// <summary>Reads the snapshots of persistent actors.</summary>
internal sealed class SnapshotReader(ActorSystem system, string plugin)
{
    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(60);

    private readonly IActorRef _store = Akka.Persistence.Persistence.Instance.Apply(system).SnapshotStoreFor(plugin);

    /// <summary>Returns the latest snapshot after a sequence number; null if there is none.</summary>
    public async Task<SelectedSnapshot?> FindAfter(string persistenceId, long sequence, CancellationToken cancellationToken)
    {
        var wanted = new SnapshotSelectionCriteria(long.MaxValue, DateTime.MaxValue, sequence + 1);
        var answer = await _store.Ask<object>(new LoadSnapshot(persistenceId, wanted, long.MaxValue), AskTimeout, cancellationToken)
            .ConfigureAwait(false);
        return answer switch
        {
            LoadSnapshotResult { Snapshot: { } found } when found.Metadata.SequenceNr > sequence => found,
            LoadSnapshotFailed failed =>
                throw new InvalidOperationException($"The snapshot of {persistenceId} can't be read: {failed.Cause.Message}", failed.Cause),
            _ => null,
        };
    }
}
