using Akka.Actor;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.Sqlite;

namespace Akka.Smr.Storage.Repair;

/// <summary>Reads the <see cref="Salvage"/> of a stopped replica, and changes nothing.</summary>
internal sealed class SalvageReader(GroupSettings settings) : StorageProcedure(settings)
{
    // The number of records before a corrupt last one in which the group and its history are looked for.
    private const int MaxEarlierRecords = 64;

    private Salvage _found = new();
    private long _sharedMark;

    public static Props Props(GroupSettings settings) => Actor.Props.Create(() => new SalvageReader(settings));

    protected override ILocalMessage ResultOf(string? failure) => failure is null ? _found : new RepairStepFailed(failure);

    protected override void OnReceive(object message)
    {
        if (message is not SharedMarkLoaded shared)
        {
            base.OnReceive(message);
            return;
        }

        _sharedMark = shared.Number;
        Next();
    }

    protected override IEnumerable<Action> Steps()
    {
        var id = JournalIds.Identity(Settings);
        yield return Replay(id, 1, long.MaxValue);
        var isIntact = Corruption is null && Events.TrueForAll(static stored => IdentityIn(stored) is not null);
        foreach (var step in ReadLast(id))
            yield return step;
        if (IdentityIn(Events.LastOrDefault()) is not { } identity)
        {
            foreach (var step in ReadByCopiedId())
                yield return step;
            yield break;
        }

        if (identity.ReadOwner() is { } owner && owner != Settings.Owner)
            throw new IOException(StorageIdActor.DescribeOtherOwner(Settings, owner));
        var self = identity.Read().Self;
        _found = new Salvage
        {
            Self = self,
            IsIdentityIntact = isIntact && !StorageIdActor.IsLost(Settings, identity),
            Replacement = identity.ReadReplacement(),
            RecoveryFenceEpoch = identity.ReadRecoveryFenceEpoch(),
        };
        foreach (var step in ReadLastRecord(self.Storage).Concat(CompareMarks(self.Storage)))
            yield return step;
    }

    /// <summary>Finds the data of a lost storage id, so that the repair judges it like any other, and finally deletes it.</summary>
    private IEnumerable<Action> ReadByCopiedId()
    {
        if (!StorageIdCopy.IsKept(Context.System, Settings))
            yield break;
        yield return LoadHighest(JournalIds.IdentityCopy(Settings));
        if (Stored.Found is not SnapshotPiece copy)
            yield break;
        var storage = StorageIdCopy.Read(copy);
        _found = new Salvage { Self = new Identity(MemberNames.IdOf(Settings.NodeName), storage) };
        foreach (var step in ReadLastRecord(storage))
            yield return step;
    }

    private IEnumerable<Action> ReadLastRecord(StorageId storage)
    {
        var id = JournalIds.Records(Settings, storage);
        foreach (var step in ReadLast(id))
            yield return step;
        var (last, end) = (RecordIn(Events.LastOrDefault()), Corruption is { IsEndUncertain: true } ? 0 : Highest);
        var isEnd = last is not null && Corruption is null;
        for (var earlier = end - 1; last is null && earlier > Math.Max(0, end - MaxEarlierRecords); earlier--)
        {
            yield return Replay(id, earlier, earlier);
            last = RecordIn(Events.LastOrDefault());
        }

        _found = _found with { Last = last, LastSequenceNr = last is null ? 0 : Events[^1].SequenceNr, IsEndIntact = isEnd };
    }

    private IEnumerable<Action> CompareMarks(StorageId storage)
    {
        if (!_found.IsEndIntact)
            yield break;
        var (id, store) = (JournalIds.Mark(Settings, storage), DurablePlugins.Of(Context.System).SnapshotStore(Settings));
        if (SharedHighWaterMarkStores.For(Context.System, Settings, store, Context.Dispatcher.Id) is { } shared)
            yield return Request(shared, new GetSharedMark(id));
        yield return LoadHighest(id);
        var (_, acknowledged) = (Stored.Found as HighWaterMark)?.Read() ?? (storage, long.MaxValue);
        _found = _found with { IsEndIntact = Math.Max(acknowledged, _sharedMark) <= _found.Last!.Record.Number };
    }
}
