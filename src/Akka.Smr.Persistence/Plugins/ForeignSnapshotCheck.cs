using Akka.Event;
using Akka.Smr.Persistence.Clients;
using Akka.Smr.Persistence.Model;
using Akka.Smr.Persistence.Protos;

namespace Akka.Smr.Persistence.Plugins;

/// <summary>
/// Checks the recoveries whose snapshot is in another store, which keeps the snapshots of lost events. A snapshot after the last event may
/// also be imported, or cover the numbers of rejected events, so it is refused only if the journal may have lost events. Thread-safe.
/// </summary>
internal sealed class ForeignSnapshotCheck(JournalClient client)
{
    // The first StreamRow.GroupRootId that this node has read. A new bootstrap leaves no other evidence.
    private ulong _origin;

    /// <summary>Throws <see cref="InvalidOperationException"/> if the snapshot with this number may reflect lost events.</summary>
    public void Check(string persistenceId, long sequenceNr, StreamRow stream)
    {
        var firstOrigin = Interlocked.CompareExchange(ref _origin, stream.GroupRootId, 0);
        if (sequenceNr <= stream.Highest || client.Settings.TrustedSnapshots.Any(pattern => Matches(pattern, persistenceId)))
            return;

        var finding = $"The snapshot {sequenceNr} of \"{persistenceId}\" is in another store, and the events of that id in the journal "
            + $"\"{client.Group.Group}\" end at {stream.Highest}.";
        var remedy = $"Delete the snapshots after {stream.Highest}, and start the actor again. If the snapshot is valid, for example "
            + $"because it was imported, add the id to {JournalSettings.Path}.trusted-snapshots.";
        var loss = stream.HasForked ? "restored or recovered, or its standby was promoted"
            : firstOrigin != 0 && stream.GroupRootId != 0 && firstOrigin != stream.GroupRootId ? "bootstrapped again"
            : null;
        if (loss is not null)
            throw new InvalidOperationException($"{finding} The journal was {loss}, so the snapshot may reflect lost events. {remedy}");
        client.System.Log.Warning("{0} If the journal was wiped, the snapshot reflects lost events. {1}", finding, remedy);
    }

    private static bool Matches(string pattern, string persistenceId) =>
        pattern is [.. var prefix, '*'] ? persistenceId.StartsWith(prefix, StringComparison.Ordinal) : pattern == persistenceId;
}
