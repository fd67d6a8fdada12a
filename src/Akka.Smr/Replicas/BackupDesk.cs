using System.Buffers;
using Akka.Actor;
using Akka.Smr.Backups;
using Akka.Smr.Groups;
using Akka.Smr.Protocol;
using Akka.Smr.Raft.Log;
using Akka.Smr.Replicas.Requests;
using Akka.Smr.Snapshots;

namespace Akka.Smr.Replicas;

/// <summary>Gives backups of the group, part by part, from what is on this replica's disk and in its log. The group goes on meanwhile.</summary>
internal sealed class BackupDesk(IReplicaIncarnation life, IActorRef store, ReplicaSnapshots snapshots, QueryDesk queries)
{
    private const int MostEntries = 4096;

    private readonly ReplicaHost _host = life.Host;

    public void Read(ReadBackup question)
    {
        if (life.IsWitness)
            Refuse($"{_host.Settings.NodeName} is a witness: it has no state.");
        else if (question.Place.IsEmpty)
            BeginWhenCurrent(_host.Sender);
        else if (question.Place.Span.SequenceEqual(BackupPlace.AsItIs.Span))
            Begin(_host.Sender, life.Core.AppliedIndex);
        else if (BackupPlace.TryDecode(question.Place) is not { } place)
            Refuse("The place in the backup makes no sense.");
        else if (place.Piece >= 0)
            _host.Context.ActorBeside(Piece.Props(store, place, _host.Sender, _host.Me, _host.Address));
        else
            GiveEntries(place);
    }

    /// <summary>What was acknowledged to anybody before the backup was asked for belongs to it, also if this replica lags.</summary>
    private void BeginWhenCurrent(IActorRef asker) => queries.WhenCurrent(index =>
    {
        if (index is { } last)
            Begin(asker, last);
        else
            asker.Tell(new AdministrationDone(false, false, "There is no leader to say whether this replica has everything.", null) { TryAgain = true }, _host.Me);
    });

    private void Begin(IActorRef asker, LogIndex last)
    {
        if (snapshots.Present is not { } snapshot)
        {
            asker.Tell(new AdministrationDone(false, false, "This replica is no member of the group yet.", null), _host.Me);
            return;
        }

        var time = last > snapshot.Id.Index ? life.Core.Read(last, last, 1).Span[0].ClusterTimeTicks : snapshot.ClusterTimeTicks;
        var header = new BackupHeader(snapshot, last, time, _host.Now.UtcTicks);
        asker.Tell(Part(header.Encode(), new BackupPlace(snapshot, last, snapshot.Length > 0 ? 0 : -1, snapshot.Id.Index.Next), _host.Address), _host.Me);
    }

    private void GiveEntries(BackupPlace place)
    {
        var entries = life.Core.Read(place.Entry, place.Last, MostEntries);
        if (place.Entry <= place.Last && (entries.IsEmpty || entries.Span[0].Index != place.Entry))
        {
            Refuse("The log was trimmed while the backup was read: begin again.");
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

    private static BackupPart Part(ReadOnlyMemory<byte> bytes, BackupPlace next, string address) =>
        new(bytes, next.Piece < 0 && next.Entry > next.Last ? default(ReadOnlyMemory<byte>) : next.Encode(), address, next.Last.Value);

    private void Refuse(string why) => _host.Sender.Tell(new AdministrationDone(false, false, why, null), _host.Me);

    /// <summary>Fetches one piece of a snapshot from the store.</summary>
    private sealed class Piece(IActorRef store, BackupPlace place, IActorRef asker, IActorRef replica, string address) : UntypedActor
    {
        public static Props Props(IActorRef store, BackupPlace place, IActorRef asker, IActorRef replica, string address) =>
            Actor.Props.Create(() => new Piece(store, place, asker, replica, address));

        protected override void PreStart() => store.Tell(new ReadSnapshot(place.Snapshot, place.Piece), Self);

        protected override void OnReceive(object message)
        {
            ISmrMessage answer = message switch
            {
                SnapshotRead read => Part(read.Bytes, place with { Piece = read.IsLast ? -1 : place.Piece + 1 }, address),
                SnapshotUnreadable unreadable => new AdministrationDone(false, false, $"The snapshot is not there any more: begin again. {unreadable.Failure.Reason}", null),
                _ => throw new InvalidOperationException($"A store of snapshots has answered with {message}."),
            };
            asker.Tell(answer, replica);
            Context.Stop(Self);
        }
    }
}
