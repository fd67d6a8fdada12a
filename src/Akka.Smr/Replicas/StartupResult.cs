using Akka.Actor;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Raft.Storage;

namespace Akka.Smr.Replicas;

/// <summary>What a life begins with.</summary>
/// <param name="Self">The member, with the disk that it has.</param>
/// <param name="Group">Its group.</param>
/// <param name="State">What the disk says, or the founding, or nothing.</param>
/// <param name="Journal">Has read the disk, and says what becomes of it.</param>
/// <param name="Recorder">Writes to it.</param>
/// <param name="Residents">Whose storage it is.</param>
internal sealed record StartupResult(Identity Self, GroupId Group, RecoveredState State, IActorRef Journal, IActorRef Recorder, StorageOwnerCheck Residents)
{
    /// <summary>How the group was founded, if this disk has nothing newer.</summary>
    public SnapshotMeta? Founding => State.Snapshot is { } snapshot && snapshot.Length == 0 ? snapshot : null;

    /// <summary>What the last configuration that names this disk says it is; null if none does. A disk never becomes another kind.</summary>
    public MemberKind? Kind
    {
        get
        {
            var kind = State.Snapshot?.Configuration.Find(Self)?.Kind;
            foreach (var entry in State.Entries)
            {
                if (entry.Kind == EntryKind.Configuration)
                    kind = ConfigurationCodec.TryDecode(entry.Payload.Span)?.Find(Self)?.Kind ?? kind;
            }

            return kind;
        }
    }

    /// <summary>Whether all that was on disk before.</summary>
    public bool IsFoundingDurable { get; init; }
}
