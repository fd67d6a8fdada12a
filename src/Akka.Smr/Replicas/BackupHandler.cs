using System.Buffers;
using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Replicas.Receipts;
using Akka.Smr.Replicas.Requests;
using Akka.Smr.Runtime;
using Akka.Smr.Storage.Snapshots;

namespace Akka.Smr.Replicas;

/// <summary>Serves backups of the group, part by part, from this replica's snapshot and log. The group keeps running meanwhile.</summary>
internal sealed class BackupHandler(
    IReplicaIncarnation incarnation, IActorRef store, ReplicaSnapshots snapshots, QueryHandler queries, ConfirmationGate confirmations)
{
    private const int MaxEntriesPerPart = 4096;

    private readonly ReplicaContext _host = incarnation.Host;

    public void Read(ReadBackup request)
    {
        if (incarnation.IsWitness)
            Refuse($"{_host.Settings.NodeName} is a witness: it has no state.");
        else if (request.Cursor.IsEmpty)
            StartWhenCurrent(_host.Sender);
        else if (request.Cursor.Span.SequenceEqual(BackupCursor.StartFromLocalState.Span))
            StartWithoutLeader(_host.Sender);
        else if (BackupCursor.TryDecode(request.Cursor) is not { } cursor)
            Refuse("The backup cursor is invalid.");
        else if (cursor.Piece >= 0)
            _host.Context.ActorOnSameDispatcher(PieceReader.Props(store, cursor, _host.Sender, _host.Me, _host.Address));
        else
            SendEntries(cursor);
    }

    /// <summary>
    /// Starts the backup once it covers every command that was acknowledged before the request, and their receipts.
    /// </summary>
    private void StartWhenCurrent(IActorRef requester) => queries.WhenCurrent(current => confirmations.WhenConfirmed(current, index =>
    {
        if (index is { } last)
            Start(requester, last);
        else
            requester.Tell(
                new AdministrationDone(
                    false, false, "There is no leader to confirm that this replica is up to date.", null)
                { IsRetryable = true }, _host.Me);
    }));

    /// <summary>
    /// Backs up the whole stored log. The commit index is not stored and reaches followers late, so acknowledged commands may follow it.
    /// </summary>
    private void StartWithoutLeader(IActorRef requester)
    {
        _host.Log.Warning(
            "Group {0} has no leader, so the backup holds this replica's whole log, up to index {1} of term {2}. Entries after index {3} " +
            "may not have been committed, and commands that this replica never received are missing.",
            _host.Settings.Name, incarnation.Core.LastEntry.Index, incarnation.Core.LastEntry.Term, incarnation.Core.CommitIndex);
        Start(requester, incarnation.Core.LastEntry.Index);
    }

    private void Start(IActorRef requester, LogIndex last)
    {
        if (snapshots.Latest is not { } snapshot)
        {
            requester.Tell(new AdministrationDone(false, false, "This replica is not a member of the group yet.", null), _host.Me);
            return;
        }

        // A snapshot that was taken or installed since the request may reach further than the requested index.
        var entry = last > snapshot.Id.Index ? incarnation.Core.Read(last, last, 1).Span[0] : null;
        var end = entry?.Id ?? snapshot.Id;
        var header = new BackupHeader(snapshot, end.Index, entry?.ClusterTimeTicks ?? snapshot.ClusterTimeTicks, _host.Now.UtcTicks);
        var first = new BackupCursor(snapshot, end, snapshot.Length > 0 ? 0 : -1, snapshot.Id.Index.Next);
        requester.Tell(Part(header.Encode(), first, _host.Address), _host.Me);
    }

    private void SendEntries(BackupCursor cursor)
    {
        var last = cursor.Last.Index;
        var entries = incarnation.Core.Read(cursor.Entry, last, MaxEntriesPerPart);
        if (cursor.Entry <= last && (entries.IsEmpty || entries.Span[0].Index != cursor.Entry))
        {
            Refuse("The log was trimmed while the backup was read. Start the backup again.");
            return;
        }

        // Log matching: while the last entry is unchanged, so are all entries before it.
        if (cursor.Entry <= last && (incarnation.Core.Read(last, last, 1).Span is not [var present] || present.Id != cursor.Last))
        {
            Refuse("A new leader replaced uncommitted entries while the backup was read. Start the backup again.");
            return;
        }

        var bytes = new ArrayBufferWriter<byte>();
        var next = cursor.Entry;
        foreach (var entry in entries.Span)
        {
            if (bytes.WrittenCount > 0 && bytes.WrittenCount + entry.Size > _host.Settings.SnapshotChunkBytes)
                break;
            bytes.Advance(EntryCodec.Write(entry, bytes.GetSpan(EntryCodec.SizeOf(entry))));
            next = entry.Index.Next;
        }

        _host.Sender.Tell(Part(bytes.WrittenMemory, cursor with { Entry = next }, _host.Address), _host.Me);
    }

    private static BackupPart Part(ReadOnlyMemory<byte> bytes, BackupCursor next, string address) =>
        new(bytes, next.Piece < 0 && next.Entry > next.Last.Index ? default(ReadOnlyMemory<byte>) : next.Encode(),
            address, next.Last.Index.Value);

    private void Refuse(string why) => _host.Sender.Tell(new AdministrationDone(false, false, why, null), _host.Me);

    /// <summary>Fetches one piece of a snapshot from the store.</summary>
    private sealed class PieceReader(IActorRef store, BackupCursor cursor, IActorRef requester, IActorRef replica, string address)
        : UntypedActor
    {
        public static Props Props(IActorRef store, BackupCursor cursor, IActorRef requester, IActorRef replica, string address) =>
            Actor.Props.Create(() => new PieceReader(store, cursor, requester, replica, address));

        protected override void PreStart() => store.Tell(new ReadSnapshot(cursor.Snapshot, cursor.Piece), Self);

        protected override void OnReceive(object message)
        {
            ISmrMessage answer = message switch
            {
                SnapshotRead read => Part(read.Bytes, cursor with { Piece = read.IsLast ? -1 : cursor.Piece + 1 }, address),
                SnapshotUnreadable unreadable => new AdministrationDone(
                    false, false, $"The snapshot is no longer available. Start the backup again. {unreadable.Failure.Reason}", null),
                _ => throw new InvalidOperationException($"The snapshot store sent the unexpected reply {message}."),
            };
            requester.Tell(answer, replica);
            Context.Stop(Self);
        }
    }
}
