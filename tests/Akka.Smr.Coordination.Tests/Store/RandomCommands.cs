using Akka.Smr.Coordination.Protos;
using Google.Protobuf;
using static Akka.Smr.Coordination.Protos.Compare.Types;
using static Akka.Smr.Coordination.Protos.RangeRequest.Types;

namespace Akka.Smr.Coordination.Tests.Store;

/// <summary>Generates commands of all kinds on a few keys, so that they conflict.</summary>
internal sealed class RandomCommands(Random random)
{
    private static readonly string[] Keys = ["a", "aa", "b", "b\0", "c", "d", "\u00e9"];

    /// <param name="revision">The current revision. Requested revisions are chosen near it.</param>
    public IMessage Next(long revision) => random.Next(20) switch
    {
        < 6 => Put(),
        < 8 => Deletion(),
        < 13 => Transaction(revision, depth: 0),
        < 15 => Range(revision),
        15 => new CompactionRequest { Revision = random.NextInt64(Math.Max(1, revision - 12), revision + 2) },
        16 => new OpenSession { Id = random.Next(1, 5), TimeToLiveMs = random.Next(3000), LockDelayMs = random.Next(2) * 1000 },
        17 => new CloseSession { Id = random.Next(1, 5) },
        _ => new KeepAlive { Ids = { random.Next(1, 5), random.Next(5, 7) } },
    };

    public KeySpan Span()
    {
        var end = random.Next(3) switch { 0 => "\0", 1 => Keys[random.Next(Keys.Length)], _ => "" };
        return UnreplicatedStore.Span(random.Next(8) == 0 ? "\0" : Keys[random.Next(Keys.Length)], end);
    }

    public RangeRequest Range(long revision)
    {
        var span = Span();
        var request = new RangeRequest
        {
            Key = span.Key,
            RangeEnd = span.RangeEnd,
            Revision = random.Next(2) * random.NextInt64(Math.Max(1, revision - 10), revision + 2),
            SortTarget = (SortTarget)random.Next(5),
            KeysOnly = random.Next(4) == 0,
            CountOnly = random.Next(8) == 0,
        };

        // With a limit but no sort order, etcd applies the limit in key order and then sorts. A separate test covers that.
        request.SortOrder = request.SortTarget == SortTarget.Key ? (SortOrder)random.Next(3) : (SortOrder)random.Next(1, 3);
        request.Limit = random.Next(4);
        if (random.Next(3) != 0)
            return request;
        request.MinModRevision = random.Next(2) * random.NextInt64(revision);
        request.MaxModRevision = random.Next(2) * random.NextInt64(revision);
        request.MinCreateRevision = random.Next(2) * random.NextInt64(revision);
        request.MaxCreateRevision = random.Next(2) * random.NextInt64(revision);
        return request;
    }

    private PutRequest Put()
    {
        var ignoreValue = random.Next(8) == 0;
        return new PutRequest
        {
            Key = UnreplicatedStore.Bytes(Keys[random.Next(Keys.Length)]),
            Value = UnreplicatedStore.Bytes(ignoreValue && random.Next(4) != 0 ? "" : $"{random.Next(5)}"),
            Lease = random.Next(3) == 0 ? random.Next(1, 5) : 0,
            PrevKv = random.Next(2) == 0,
            IgnoreValue = ignoreValue,
            IgnoreLease = random.Next(8) == 0,
        };
    }

    private DeleteRangeRequest Deletion()
    {
        var span = Span();
        return new DeleteRangeRequest { Key = span.Key, RangeEnd = span.RangeEnd, PrevKv = random.Next(2) == 0 };
    }

    public TxnRequest Transaction(long revision, int depth)
    {
        var txn = new TxnRequest();
        txn.Compare.AddRange(Enumerable.Range(0, random.Next(3)).Select(_ => Condition(revision)));
        txn.Success.AddRange(Operations());
        txn.Failure.AddRange(Operations());
        return txn;

        IEnumerable<RequestOp> Operations() => Enumerable.Range(0, random.Next(4)).Select(_ => random.Next(depth == 2 ? 7 : 8) switch
        {
            < 3 => new RequestOp { RequestPut = Put() },
            < 5 => new RequestOp { RequestDeleteRange = Deletion() },
            < 7 => new RequestOp { RequestRange = Range(revision) },
            _ => new RequestOp { RequestTxn = Transaction(revision, depth + 1) },
        }).ToList();
    }

    private Compare Condition(long revision)
    {
        var span = Span();
        var condition = new Compare
        {
            Key = span.Key,
            RangeEnd = span.RangeEnd,
            Result = (CompareResult)random.Next(4),
            Target = (CompareTarget)random.Next(5),
        };
        switch (condition.Target)
        {
            case CompareTarget.Value: condition.Value = UnreplicatedStore.Bytes($"{random.Next(5)}"); break;
            case CompareTarget.Version: condition.Version = random.Next(3); break;
            case CompareTarget.Create: condition.CreateRevision = random.Next(2) * random.NextInt64(revision + 1); break;
            case CompareTarget.Mod: condition.ModRevision = random.Next(2) * random.NextInt64(revision + 1); break;
            default: condition.Lease = random.Next(4); break;
        }

        return condition;
    }
}
