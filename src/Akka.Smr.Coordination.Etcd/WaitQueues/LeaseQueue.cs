using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using Akka.Smr.Coordination.Etcd.Services;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.WaitQueues;
using Akka.Smr.Coordination.Watches;
using Google.Protobuf;
using Grpc.Core;
using Change = Akka.Smr.Coordination.Protos.Event;

namespace Akka.Smr.Coordination.Etcd.WaitQueues;

/// <summary>
/// A FIFO queue of the leases that wait for a lock or an election. Each has a key <c>NAME/LEASE</c> that is deleted with the lease. etcd's
/// client libraries queue in the same way, so they and this class exclude each other.
/// </summary>
internal sealed class LeaseQueue
{
    private const byte Separator = (byte)'/';

    private readonly GroupStore _store;
    private readonly WaitQueue _queue;

    public LeaseQueue(GroupStore store, ByteString name)
    {
        _store = store;
        var span = SpanOf(name);
        (Prefix, End) = (span.Key, span.RangeEnd);
        _queue = store.QueueAt(Prefix);
    }

    /// <summary>The prefix of all keys in the queue.</summary>
    private ByteString Prefix { get; }

    /// <summary>The exclusive end of the queue's key range.</summary>
    private ByteString End { get; }

    /// <summary>Returns the keys of the queue with a name.</summary>
    public static KeySpan SpanOf(ByteString name) =>
        new() { Key = ByteString.CopyFrom([.. name.Span, Separator]), RangeEnd = ByteString.CopyFrom([.. name.Span, Separator + 1]) };

    /// <summary>Joins the queue, or keeps the existing position if the lease is already queued.</summary>
    /// <returns>The entry, and whether it already existed with a different value.</returns>
    public async Task<(LeaseQueueEntry Place, bool HasOtherValue)> Join(long lease, ByteString value, CancellationToken cancellationToken)
    {
        var key = ByteString.CopyFrom([.. Prefix.Span, .. Encoding.ASCII.GetBytes(lease.ToString("x", CultureInfo.InvariantCulture))]);
        var joining = new TxnRequest
        {
            Compare = { new Compare { Key = key, Target = Compare.Types.CompareTarget.Create, CreateRevision = 0 } },
            Success = { new RequestOp { RequestPut = new PutRequest { Key = key, Value = value, Lease = lease } } },
            Failure = { new RequestOp { RequestRange = new RangeRequest { Key = key } } },
        };
        var joined = await _store.Execute<TxnResponse>(joining, cancellationToken).ConfigureAwait(false);
        if (joined.Succeeded)
            return (new LeaseQueueEntry(key, joined.Header.Revision, lease), false);
        var before = joined.Responses[0].ResponseRange.Kvs[0];
        if (!Participant.Is(before))
        {
            // The other waiters would ignore this key, and two clients would hold the lock.
            throw new RpcException(new Status(
                StatusCode.FailedPrecondition,
                $"The key \"{key.ToStringUtf8()}\" exists and is not attached to lease {lease}. Delete the key, or use another lease."));
        }

        return (new LeaseQueueEntry(key, before.CreateRevision, lease), before.Value != value);
    }

    /// <summary>Waits until all predecessors have left.</summary>
    /// <returns>False if the entry itself is gone by then, because its lease has ended.</returns>
    public async Task<bool> WaitUntilFirst(LeaseQueueEntry entry, CancellationToken cancellationToken)
    {
        await _store.WaitOutLostHolders(entry.Lease, entry.Revision, cancellationToken).ConfigureAwait(false);
        var isFirst = await _queue.WaitForPredecessors(string.Empty, entry.Revision, null, IsQueued, cancellationToken)
            .ConfigureAwait(false);
        return isFirst && await IsQueued().ConfigureAwait(false);

        async Task<bool> IsQueued() =>
            (await _store.Query<RangeResponse>(new RangeRequest { Key = entry.Key }, allowStale: false, cancellationToken)
                .ConfigureAwait(false)).Kvs.Any(entry.Matches);
    }

    /// <summary>Reads the oldest participant. The response has no key if the queue is empty.</summary>
    public Task<RangeResponse> First(CancellationToken cancellationToken) => _queue.First(cancellationToken);

    /// <summary>Waits until a key is put in the queue's range after a revision.</summary>
    public async Task WaitForJoin(long after, CancellationToken cancellationToken)
    {
        await foreach (var change in Follow(Prefix, End, after, cancellationToken).ConfigureAwait(false))
        {
            if (change.Type == Change.Types.EventType.Put)
                return;
        }
    }

    /// <summary>Streams the changes of a key range, one at a time.</summary>
    public async IAsyncEnumerable<Change> Follow(
        ByteString key, ByteString rangeEnd, long after, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var watch = new Watch([new KeySpan { Key = key, RangeEnd = rangeEnd }], WithPrevious: false) { StartsAtPresent = true };
        await foreach (var page in _store.Follow(watch, after, cancellationToken).ConfigureAwait(false))
        {
            foreach (var change in page.Events)
                yield return change;
        }
    }

    /// <summary>Runs an operation if the entry still exists. If the response has not succeeded, nothing was done.</summary>
    public Task<TxnResponse> ExecuteIfQueued(LeaseQueueEntry entry, RequestOp operation, CancellationToken cancellationToken) =>
        _store.Execute<TxnResponse>(
            new TxnRequest
            {
                Compare = { new Compare { Key = entry.Key, Target = Compare.Types.CompareTarget.Create, CreateRevision = entry.Revision } },
                Success = { operation },
            },
            cancellationToken);

    /// <summary>Deletes the entry. It is not an error if it is already gone.</summary>
    public Task<TxnResponse> Leave(LeaseQueueEntry entry, CancellationToken cancellationToken) =>
        ExecuteIfQueued(entry, new RequestOp { RequestDeleteRange = new DeleteRangeRequest { Key = entry.Key } }, cancellationToken);
}
