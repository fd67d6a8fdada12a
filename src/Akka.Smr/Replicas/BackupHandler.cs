using System.Buffers;
using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Replicas.Requests;
using Akka.Smr.Runtime;
using Akka.Smr.Storage.Snapshots;

namespace Akka.Smr.Replicas;

/// <summary>Serves backups of the group, part by part, from this replica's snapshot and log. The group keeps running meanwhile.</summary>
internal sealed class BackupHandler(IReplicaIncarnation life, IActorRef store, ReplicaSnapshots snapshots, QueryHandler queries)
{
    private const int MostEntries = 4096;

    private readonly ReplicaContext _host = life.Host;

    public void Read(ReadBackup question)
    {
        if (life.IsWitness)
            Refuse($"{_host.Settings.NodeName} is a witness: it has no state.");
        else if (question.Place.IsEmpty)
            BeginWhenCurrent(_host.Sender);
        else if (question.Place.Span.SequenceEqual(BackupCursor.AsItIs.Span))
            BeginWithoutLeader(_host.Sender);
        else if (BackupCursor.TryDecode(question.Place) is not { } place)
            Refuse("The backup cursor is invalid.");
        else if (place.Piece >= 0)
            _host.Context.ActorBeside(Piece.Props(store, place, _host.Sender, _host.Me, _host.Address));
        else
            GiveEntries(place);
    }

    /// <summary>
    /// Starts the backup once it covers every command that was acknowledged before the request, even if this replica lags.
    /// </summary>
    private void BeginWhenCurrent(IActorRef asker) => queries.WhenCurrent(index =>
    {
        if (index is { } last)
            Begin(asker, last);
        else
            asker.Tell(new AdministrationDone(false, false, "There is no leader to confirm that this replica is up to date.", null) { TryAgain = true }, _host.Me);
    });

    /// <summary>
    /// Backs up the whole stored log. The commit index is not stored and reaches followers late, so acknowledged commands may follow it.
    /// </summary>
    private void BeginWithoutLeader(IActorRef asker)
    {
        _host.Log.Warning(
            "Group {0} has no leader, so the backup holds this replica's whole log, up to index {1} of term {2}. Entries after index {3} " +
            "may not have been committed, and commands that this replica never received are missing.",
            _host.Settings.Name, life.Core.LastEntry.Index, life.Core.LastEntry.Term, life.Core.CommitIndex);
        Begin(asker, life.Core.LastEntry.Index);
    }

    private void Begin(IActorRef asker, LogIndex last)
    {
        if (snapshots.Present is not { } snapshot)
        {
            asker.Tell(new AdministrationDone(false, false, "This replica is not a member of the group yet.", null), _host.Me);
            return;
        }

        // A snapshot that was taken or installed since the request may reach further than the requested index.
        var entry = last > snapshot.Id.Index ? life.Core.Read(last, last, 1).Span[0] : null;
        var end = entry?.Id ?? snapshot.Id;
        var header = new BackupHeader(snapshot, end.Index, entry?.ClusterTimeTicks ?? snapshot.ClusterTimeTicks, _host.Now.UtcTicks);
        var first = new BackupCursor(snapshot, end, snapshot.Length > 0 ? 0 : -1, snapshot.Id.Index.Next);
        asker.Tell(Part(header.Encode(), first, _host.Address), _host.Me);
    }

    private void GiveEntries(BackupCursor place)
    {
        var last = place.Last.Index;
        var entries = life.Core.Read(place.Entry, last, MostEntries);
        if (place.Entry <= last && (entries.IsEmpty || entries.Span[0].Index != place.Entry))
        {
            Refuse("The log was trimmed while the backup was read. Start the backup again.");
            return;
        }

        // Log matching: while the last entry is unchanged, so are all entries before it.
        if (place.Entry <= last && (life.Core.Read(last, last, 1).Span is not [var present] || present.Id != place.Last))
        {
            Refuse("A new leader replaced uncommitted entries while the backup was read. Start the backup again.");
            return;
        }

        var bytes = new ArrayBufferWriter<byte>();
        var next = place.Entry;
        foreach (var entry in entries.Span)
        {
            if (bytes.WrittenCount > 0 && bytes.WrittenCount + entry.Size > _host.Settings.SnapshotChunkBytes)
                break;
            bytes.Advance(EntryCodec.Write(entry, bytes.GetSpan(EntryCodec.SizeOf(entry))));
            next = entry.Index.Next;
        }

        _host.Sender.Tell(Part(bytes.WrittenMemory, place with { Entry = next }, _host.Address), _host.Me);
    }

    private static BackupPart Part(ReadOnlyMemory<byte> bytes, BackupCursor next, string address) =>
        new(bytes, next.Piece < 0 && next.Entry > next.Last.Index ? default(ReadOnlyMemory<byte>) : next.Encode(),
            address, next.Last.Index.Value);

    private void Refuse(string why) => _host.Sender.Tell(new AdministrationDone(false, false, why, null), _host.Me);

    /// <summary>Fetches one piece of a snapshot from the store.</summary>
    private sealed class Piece(IActorRef store, BackupCursor place, IActorRef asker, IActorRef replica, string address) : UntypedActor
    {
        public static Props Props(IActorRef store, BackupCursor place, IActorRef asker, IActorRef replica, string address) =>
            Actor.Props.Create(() => new Piece(store, place, asker, replica, address));

        protected override void PreStart() => store.Tell(new ReadSnapshot(place.Snapshot, place.Piece), Self);

        protected override void OnReceive(object message)
        {
            ISmrMessage answer = message switch
            {
                SnapshotRead read => Part(read.Bytes, place with { Piece = read.IsLast ? -1 : place.Piece + 1 }, address),
                SnapshotUnreadable unreadable => new AdministrationDone(false, false, $"The snapshot is no longer available. Start the backup again. {unreadable.Failure.Reason}", null),
                _ => throw new InvalidOperationException($"The snapshot store sent the unexpected reply {message}."),
            };
            asker.Tell(answer, replica);
            Context.Stop(Self);
        }
    }
}
