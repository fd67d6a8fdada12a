using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Tests.Store;

/// <summary>
/// The reference model of the store, kept as simple as possible: linear scans, and a full copy of the keys for each revision.
/// </summary>
internal sealed class NaiveStore
{
    private readonly NaiveSessions _sessions = new();
    private readonly Dictionary<long, List<KeyValue>> _past = new() { [1] = [] };
    private List<KeyValue> _keys = [];
    private List<Protos.Event> _changing = [];

    public long Revision { get; private set; } = 1;

    /// <summary>The compacted revision. The test sets it when the real store compacts automatically.</summary>
    public long Compacted { get; set; }

    public List<Protos.Event> Changes { get; } = [];

    /// <summary>Applies a command and returns its reply or error code.</summary>
    public object Do(IMessage command, long ticks)
    {
        (_changing, _keys) = ([], [.. _past[Revision]]);
        var answer = command switch
        {
            PutRequest put => PutValidationError(put) ?? PutError(put, ticks) ?? (object)Put(put),
            DeleteRangeRequest deletion => Delete(deletion),
            TxnRequest txn => (object?)NaiveRules.ValidationError(txn) ?? Transact(txn, ticks),
            RangeRequest range => RangeError(range) ?? (object)Range(range),
            CompactionRequest compaction => Compact(compaction.Revision),
            OpenSession open => _sessions.Open(open, ticks) ?? (object)(long[])[open.Id],
            KeepAlive alive => _sessions.KeepAlive(alive, ticks),
            CloseSession close => _sessions.Close(close.Id) is { } id ? End(id) : (object)StoreError.SessionNotFound,
            _ => throw new NotSupportedException(command.Descriptor.Name),
        };
        Commit();
        return answer;
    }

    /// <summary>Ends the expired sessions one by one.</summary>
    public void EndDue(long ticks)
    {
        while (_sessions.TakeDue(ticks) is { } id)
        {
            (_changing, _keys) = ([], [.. _past[Revision]]);
            End(id);
            Commit();
        }
    }

    private void Commit()
    {
        if (_changing.Count == 0)
            return;
        Revision++;
        _past[Revision] = _keys;
        Changes.AddRange(_changing);
    }

    private long Now => _changing.Count == 0 ? Revision : Revision + 1;

    private static List<KeyValue> In(IEnumerable<KeyValue> keys, ByteString key, ByteString end) =>
        [.. keys.Where(entry => NaiveRules.IsIn(entry.Key.ToStringUtf8(), key.ToStringUtf8(), end.ToStringUtf8())).OrderBy(
            entry => entry.Key.ToStringUtf8(), StringComparer.Ordinal)];

    private static string? PutValidationError(PutRequest put) => NaiveRules.ValidationError(put);

    private string? PutError(PutRequest put, long ticks) =>
        put.Lease != 0 && !_sessions.IsAlive(put.Lease, ticks) ? StoreError.SessionNotFound
            : (put.IgnoreValue || put.IgnoreLease) && _past[Revision].TrueForAll(entry => entry.Key != put.Key) ? StoreError.KeyNotFound
            : null;

    private string? RangeError(RangeRequest range) =>
        range.Revision > Revision
            ? StoreError.FutureRevision
            : range.Revision > 0 && range.Revision < Compacted ? StoreError.Compacted : null;

    private PutResponse Put(PutRequest put)
    {
        var before = _keys.Find(entry => entry.Key == put.Key);
        var entry = new KeyValue
        {
            Key = put.Key,
            Value = put.IgnoreValue ? before!.Value : put.Value,
            Lease = put.IgnoreLease ? before!.Lease : put.Lease,
            CreateRevision = before?.CreateRevision ?? Revision + 1,
            ModRevision = Revision + 1,
            Version = (before?.Version ?? 0) + 1,
        };
        _keys.RemoveAll(other => other.Key == put.Key);
        _keys.Add(entry);
        _changing.Add(new Protos.Event { Kv = entry, PrevKv = before });
        return new PutResponse { Header = new ResponseHeader { Revision = Now }, PrevKv = put.PrevKv ? before : null };
    }

    private DeleteRangeResponse Delete(DeleteRangeRequest request)
    {
        var gone = In(_keys, request.Key, request.RangeEnd);
        foreach (var entry in gone)
        {
            _keys.Remove(entry);
            _changing.Add(new Protos.Event
            {
                Type = Protos.Event.Types.EventType.Delete,
                Kv = new KeyValue { Key = entry.Key, ModRevision = Revision + 1 },
                PrevKv = entry,
            });
        }

        var answer = new DeleteRangeResponse { Header = new ResponseHeader { Revision = Now }, Deleted = gone.Count };
        if (request.PrevKv)
            answer.PrevKvs.AddRange(gone);
        return answer;
    }

    private RangeResponse Range(RangeRequest request)
    {
        var all = In(request.Revision > 0 ? _past[request.Revision] : _keys, request.Key, request.RangeEnd);
        var answer = new RangeResponse { Header = new ResponseHeader { Revision = Now }, Count = all.Count };
        if (request.CountOnly)
            return answer;
        var found = NaiveRules.Sort(all.Where(entry => NaiveRules.Passes(entry, request)), request).ToList();
        answer.More = request.Limit > 0 && found.Count > request.Limit;
        foreach (var entry in found.Take(request.Limit > 0 ? (int)request.Limit : int.MaxValue))
        {
            var copy = entry.Clone();
            copy.Value = request.KeysOnly ? ByteString.Empty : copy.Value;
            answer.Kvs.Add(copy);
        }

        return answer;
    }

    private object Transact(TxnRequest txn, long ticks)
    {
        var before = _past[Revision];
        return FirstError(txn, ticks) ?? (object)Do(txn);

        string? FirstError(TxnRequest part, long now) => Chosen(part).Select(operation => operation.RequestCase switch
        {
            RequestOp.RequestOneofCase.RequestPut => PutError(operation.RequestPut, now),
            RequestOp.RequestOneofCase.RequestRange => RangeError(operation.RequestRange),
            RequestOp.RequestOneofCase.RequestTxn => FirstError(operation.RequestTxn, now),
            _ => null,
        }).FirstOrDefault(error => error is not null);

        IEnumerable<RequestOp> Chosen(TxnRequest part) => Holds(part) ? part.Success : part.Failure;

        bool Holds(TxnRequest part) =>
            part.Compare.All(condition => NaiveRules.Holds(In(before, condition.Key, condition.RangeEnd), condition));

        TxnResponse Do(TxnRequest part)
        {
            var answer = new TxnResponse { Succeeded = Holds(part) };
            foreach (var operation in Chosen(part))
            {
                answer.Responses.Add(operation.RequestCase switch
                {
                    RequestOp.RequestOneofCase.RequestPut => new ResponseOp { ResponsePut = Put(operation.RequestPut) },
                    RequestOp.RequestOneofCase.RequestDeleteRange =>
                        new ResponseOp { ResponseDeleteRange = Delete(operation.RequestDeleteRange) },
                    RequestOp.RequestOneofCase.RequestRange => new ResponseOp { ResponseRange = Range(operation.RequestRange) },
                    _ => new ResponseOp { ResponseTxn = Do(operation.RequestTxn) },
                });
            }

            answer.Header = new ResponseHeader { Revision = ReferenceEquals(part, txn) ? Now : 0 };
            return answer;
        }
    }

    private object Compact(long revision)
    {
        if (revision <= Compacted)
            return StoreError.Compacted;
        if (revision > Revision)
            return StoreError.FutureRevision;
        Compacted = revision;
        return new CompactionResponse { Header = new ResponseHeader { Revision = Revision } };
    }

    private long[] End(long id)
    {
        foreach (var entry in _keys.Where(entry => entry.Lease == id).OrderBy(entry => entry.Key.ToStringUtf8(), StringComparer.Ordinal)
            .ToList())
            Delete(new DeleteRangeRequest { Key = entry.Key });
        return [];
    }
}
