using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using Akka.Smr.Coordination.Etcd.Services;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.WaitQueues;
using Akka.Smr.Coordination.Watches;
using Google.Protobuf;
using Grpc.Core;
using Change = Akka.Smr.Coordination.Protos.Event;

namespace Akka.Smr.Coordination.Etcd.WaitQueues;

/// <summary>
/// Those who want one thing, in the order in which they came. Each has a key, <c>NAME/LEASE</c>, that goes with its lease: so do etcd's clients stand in
/// line, and whoever uses this and whoever uses them wait for each other.
/// </summary>
internal sealed class LeaseQueue
{
    private const byte Separator = (byte)'/';

    private readonly GroupStore _store;
    private readonly WaitQueue _queue;

    public LeaseQueue(GroupStore store, ByteString name)
    {
        _store = store;
        Prefix = ByteString.CopyFrom([.. name.Span, Separator]);
        End = ByteString.CopyFrom([.. name.Span, Separator + 1]);
        _queue = store.QueueAt(Prefix);
    }

    /// <summary>What all its keys begin with.</summary>
    private ByteString Prefix { get; }

    /// <summary>What comes after all its keys.</summary>
    private ByteString End { get; }

    /// <summary>Stands in line, or goes on standing there if the lease does so already.</summary>
    /// <returns>Its place, and whether it was there before with another value.</returns>
    public async Task<(Place Place, bool HasOtherValue)> Join(long lease, ByteString value, CancellationToken cancellationToken)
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
            return (new Place(key, joined.Header.Revision, lease), false);
        var before = joined.Responses[0].ResponseRange.Kvs[0];
        if (!Participant.Is(before))
        {
            // The other waiters would ignore this key, and two clients would hold the lock.
            throw new RpcException(new Status(
                StatusCode.FailedPrecondition,
                $"The key \"{key.ToStringUtf8()}\" exists and is not attached to lease {lease}. Delete the key, or use another lease."));
        }

        return (new Place(key, before.CreateRevision, lease), before.Value != value);
    }

    /// <summary>Waits until all who came before have left.</summary>
    /// <returns>False if the place itself is gone by then: its lease has ended.</returns>
    public async Task<bool> WaitForTurn(Place place, CancellationToken cancellationToken)
    {
        var isFirst = await _queue.WaitForPredecessors(string.Empty, place.Revision, null, IsQueued, cancellationToken)
            .ConfigureAwait(false);
        return isFirst && await IsQueued().ConfigureAwait(false);

        async Task<bool> IsQueued() =>
            (await _store.Range(new RangeRequest { Key = place.Key }, cancellationToken).ConfigureAwait(false)).Kvs.Any(place.IsAt);
    }

    /// <summary>Who has been there the longest; without a key if nobody is there.</summary>
    public Task<RangeResponse> First(CancellationToken cancellationToken) => _queue.First(cancellationToken);

    /// <summary>Ends when somebody has come after a revision.</summary>
    public async Task WaitForAnybody(long after, CancellationToken cancellationToken)
    {
        await foreach (var change in Follow(Prefix, End, after, cancellationToken).ConfigureAwait(false))
        {
            if (change.Type == Change.Types.EventType.Put)
                return;
        }
    }

    /// <summary>Changes of keys, one by one.</summary>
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

    /// <summary>Does one thing if the place is still there. Nothing was done if the answer has not succeeded.</summary>
    public Task<TxnResponse> Do(Place place, RequestOp what, CancellationToken cancellationToken) =>
        _store.Execute<TxnResponse>(
            new TxnRequest
            {
                Compare = { new Compare { Key = place.Key, Target = Compare.Types.CompareTarget.Create, CreateRevision = place.Revision } },
                Success = { what },
            },
            cancellationToken);

    /// <summary>Gives the place up. It is no failure if it is gone already.</summary>
    public Task<TxnResponse> Leave(Place place, CancellationToken cancellationToken) =>
        Do(place, new RequestOp { RequestDeleteRange = new DeleteRangeRequest { Key = place.Key } }, cancellationToken);
}
