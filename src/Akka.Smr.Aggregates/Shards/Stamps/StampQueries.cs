using System.Text;
using Akka.Actor;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol.Stamps;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Shards.Disk;
using Akka.Smr.Aggregates.Shards.Transactions;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards.Stamps;

/// <summary>Answers the queries about a shard's clock, and those of its aggregates as of a stamp.</summary>
internal sealed class StampQueries(ShardContext shard, StepRunner steps, TransactionHandlers transactions, ActorSystem system)
{
    // These limit a page, because the replica applies nothing while it reads one.
    private const int MaxExamined = 256;
    private const int MaxPageBytes = 64 * 1024;

    // The most that the encoding adds to the texts and the reply of an answer, and to the position of a page.
    private const int OverheadBytes = 48;
    private const int MaxRefusalLength = 1024;

    private static readonly StampPage Open = new(StampStatus.Open);

    private readonly ShardPast _past = shard.Handovers.Past;

    public static string NotKept(ShardOptions options) =>
        $"The region \"{options.Region}\" keeps no past states, at least on a node of shard {options.Number}. Set "
        + $"akka.smr.regions.{options.Region}.past-states on all its nodes, for example to 5 m.";

    public static ShardStamp Describe(ShardContext shard, long stamp)
    {
        var served = new byte[Slices.Count / 8];
        for (var slice = 0; slice < Slices.Count; slice++)
            served[slice / 8] |= (byte)(shard.Handovers.Serves(slice) ? 1 << (slice % 8) : 0);
        return new ShardStamp(StampStatus.Done, stamp) { Served = served };
    }

    public void Declare()
    {
        shard.Api.Declare(new Handler<GetStamp>(query => Redirect(query.Slice) ?? Current(query), isQuery: true));
        shard.Api.Declare(new Handler<ReadAtStamp>(
            read => Redirect(Slices.Of(read.Reads[0].Id)) ?? ObstacleTo(read) ?? Read(read), isQuery: true));
        shard.Api.Declare(new Handler<ScanAtStamp>(scan => Redirect(scan.From.Slice) ?? ObstacleTo(scan) ?? Scan(scan), isQuery: true));
        shard.DeclareCommand<CloseStamp>(_ => Undecided());
        shard.Api.DeclareSuccession(_past.OnSuccession);
    }

    private object? Redirect(int slice) => shard.Redirect(slice) is { } redirect ? redirect with { IsQuery = true } : null;

    // A command may reach the log undecided right after the switch to decisions. Its sender repeats it.
    private ShardStamp Undecided() => shard.Api.ReplicatesDecisions ? new(StampStatus.Open, 0) : new(StampStatus.NotHandled, 0)
    {
        Detail = $"The region \"{shard.Options.Region}\" still replicates commands, as version 1.0.0 does, and reads at a stamp need "
            + $"decisions. Upgrade all nodes, and call {LoggedTexts.SwitchMethod}.",
    };

    private ShardStamp Current(GetStamp query) =>
        query.IsForOrder && shard.Promises.AreKept ? shard.Promises.At(_past.Clock.Closed)
        : _past.Records is null ? new(StampStatus.NotHandled, 0) { Detail = NotKept(shard.Options) }
        : Describe(shard, _past.Clock.Closed) with
        {
            Status = _past.Clock.IsSettled ? StampStatus.Done : StampStatus.Open,
            IsPinned = _past.Records.Pinned.Contains(_past.Clock.Closed),
            OldestLock = transactions.OldestLockOutside(query.Regions),
        };

    private StampPage? ObstacleTo(StampQuery query)
    {
        if (_past.Records is null)
            return new StampPage(StampStatus.NotHandled, NotKept(shard.Options));
        if (query is ScanAtStamp { Query: var asked } && shard.Definition.Handlers.For(asked) is not { IsQuery: true })
        {
            return new StampPage(
                StampStatus.NotHandled, $"{shard.Aggregate.GetType().Name} declares no query {asked.GetType()} in its active version.");
        }

        _past.Evict();
        return query.Stamp > _past.Clock.Closed ? Open : null;
    }

    private PageBuilder NewPage() => new(shard.Options.MaxReplyBytes(system));

    private StampPage Read(ReadAtStamp read)
    {
        var page = NewPage();
        foreach (var (id, query) in read.Reads.Take(MaxExamined).TakeWhile(one => shard.Handovers.Serves(Slices.Of(one.Id))))
        {
            var slice = Slices.Of(id);
            if (LossOf(slice, read.Stamp) is { } loss)
                return loss;
            if (Find(slice, id, read.Stamp, () => shard.Store.Find(id), out var record, out var unreadable) is { } obstacle)
                return page.Answers.Count > 0 && obstacle.Status == StampStatus.Locked ? page.Finish() : obstacle;
            if (!page.TryAdd(unreadable ?? Answer(id, query, record)))
                break;
        }

        return page.Finish();
    }

    private StampPage Scan(ScanAtStamp scan)
    {
        var (page, at, examined) = (NewPage(), scan.From, 0);
        for (; at.Slice < Slices.Count && shard.Handovers.Serves(at.Slice); at = new ScanPosition(at.Slice + 1, default))
        {
            if (LossOf(at.Slice, scan.Stamp) is { } loss)
                return loss;
            foreach (var (key, id, current) in CandidatesAt(at, scan.Stamp))
            {
                if (Find(at.Slice, id, scan.Stamp, current, out var record, out var unreadable) is { } obstacle)
                    return examined > 0 && obstacle.Status == StampStatus.Locked ? page.Finish() with { Next = at } : obstacle;
                if ((record is { Sequence: > 0 } ? Answer(id, scan.Query, record) : unreadable) is { } answer && !page.TryAdd(answer))
                    return page.Finish() with { Next = at };
                at = at with { After = key };
                if (++examined == MaxExamined)
                    return page.Finish() with { Next = at };
            }
        }

        return page.Finish() with { Next = at, EndsShard = true };
    }

    /// <summary>Merges the aggregates that a slice has now with those that have changed since a stamp, which may have ended.</summary>
    private IEnumerable<StoredAggregate> CandidatesAt(ScanPosition at, long stamp)
    {
        var changed = new Queue<StoredAggregate>(StoredAggregate.InOrder(
            _past.Records!.ChangedIn(at.Slice, stamp).Select(static id => new StoredAggregate(ShardTable.SortKeyOf(id), id, () => null)),
            at.After));
        foreach (var stored in shard.Store.InSlice(at.Slice, at.After))
        {
            while (changed.TryPeek(out var next) && next.Key.AsSpan().SequenceCompareTo(stored.Key) <= 0)
            {
                if (changed.Dequeue().Id != stored.Id)
                    yield return next;
            }

            yield return stored;
        }

        foreach (var ended in changed)
            yield return ended;
    }

    /// <summary>Like the other overload. A record that cannot be read or upgraded gets an answer, so that a scan continues.</summary>
    private StampPage? Find(
        int slice, string id, long stamp, Func<AggregateRecord?> current, out AggregateRecord? record, out StampAnswer? unreadable)
    {
        unreadable = null;
        try
        {
            return Find(slice, id, stamp, current, out record);
        }
        catch (Exception thrown) when (!StateMachineApi.IsFaultOutsideLog(thrown))
        {
            record = null;
            unreadable = AnswerOf(id, [], record, (string?)thrown.Message ?? thrown.GetType().Name);
            return null;
        }
    }

    /// <summary>Finds an aggregate's record as of a closed stamp. Returns null, or the page that says why it cannot.</summary>
    private StampPage? Find(int slice, string id, long stamp, Func<AggregateRecord?> current, out AggregateRecord? record)
    {
        if (_past.Records!.Find(slice, id, stamp) is var (past, isErased))
        {
            record = past;
            return isErased ? Gone(stamp, $"the aggregate \"{id}\" was erased since") : null;
        }

        // A transaction commits above its tickets, so a later lock does not matter.
        var found = current();
        record = found?.WithoutTransactions();
        return found?.Transactions?.Lock is { HasChanges: true } held && held.Ticket <= stamp
            ? new StampPage(
                StampStatus.Locked, $"The aggregate \"{id}\" is locked by the transaction {held.Transaction}, whose home is {held.Home}.")
            : null;
    }

    private StampPage? LossOf(int slice, long stamp) => _past.CauseOfLoss(slice, stamp) is { } cause ? Gone(stamp, cause) : null;

    private StampPage Gone(long stamp, string cause) => new(
        StampStatus.Gone,
        $"A replica of shard {shard.Options.Number} of the region \"{shard.Options.Region}\" no longer has the state at the stamp "
        + $"{stamp}, because {cause}. Read again at a current stamp.");

    private StampAnswer Answer(string id, object query, AggregateRecord? record)
    {
        var reply = Array.Empty<byte>();
        string? refusal;
        try
        {
            var answer = steps.Query(id, query, record, out var failure);
            refusal = failure?.Reason;
            if (refusal is null)
                reply = StepRunner.EncodeReply(system.Serialization, shard.Api, answer);
        }
        catch (Exception thrown) when (!StateMachineApi.IsFaultOutsideLog(thrown))
        {
            refusal = (string?)thrown.Message ?? thrown.GetType().Name;
        }

        return AnswerOf(id, reply, record, refusal);
    }

    private static StampAnswer AnswerOf(string id, byte[] reply, AggregateRecord? record, string? refusal)
    {
        var result = new StepResult(0, reply, StepRunner.VersionOf(record));
        return new StampAnswer(id, result, refusal?.Length > MaxRefusalLength ? refusal[..MaxRefusalLength] : refusal);
    }

    /// <summary>Collects answers up to the size of a page. Only a single answer may exceed it.</summary>
    private sealed class PageBuilder(int maxReplyBytes)
    {
        private const int HeaderBytes = ShardTable.MaxSortKeyBytes + OverheadBytes;

        private long _room = Math.Min(MaxPageBytes, maxReplyBytes) - HeaderBytes;

        public List<StampAnswer> Answers { get; } = [];

        public bool TryAdd(StampAnswer answer)
        {
            var ownBytes = OverheadBytes + Encoding.UTF8.GetByteCount(answer.Id);
            _room -= ownBytes + answer.Result.Reply.Length + Encoding.UTF8.GetByteCount(answer.Refusal ?? "");
            if (_room < 0 && Answers.Count > 0)
                return false;
            Answers.Add(answer);
            return true;
        }

        public StampPage Finish() => new(StampStatus.Done) { Answers = Answers };
    }
}
