using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Raft.Messages;

/// <summary>
/// Offers a snapshot to a follower that needs one (§5.3). The chunks are transferred outside the core. The offer is resent until the
/// follower reports the installed index, so that a single lost message does not end a transfer. For a witness, the offer is the whole
/// snapshot.
/// </summary>
/// <param name="Session">Identifies the leader's progress record for this follower.</param>
/// <param name="Meta">The offered snapshot.</param>
internal sealed record InstallSnapshot(long Session, SnapshotMeta Meta) : Message
{
    /// <inheritdoc />
    public override string ToString() => $"InstallSnapshot(s{Session} {Meta.Id})";
}

/// <summary>The response to <see cref="InstallSnapshot"/>.</summary>
/// <param name="Session">Copied from the request.</param>
/// <param name="Transfer">Identifies the offer.</param>
/// <param name="Installed">
/// True if everything up to <paramref name="Index"/> is durable. False if the follower is waiting for the chunks.
/// </param>
/// <param name="Index">The index up to which the log is verified and durable.</param>
internal sealed record InstallSnapshotResponse(long Session, TransferId Transfer, bool Installed, LogIndex Index) : Message
{
    /// <inheritdoc />
    public override string ToString() =>
        Installed ? $"SnapshotInstalled(s{Session} {Index})" : $"SnapshotAwaited(s{Session} {Transfer.Id})";
}
