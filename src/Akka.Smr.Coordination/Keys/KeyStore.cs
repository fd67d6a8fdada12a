using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text;
using Akka.Smr.Coordination.Caching;
using Akka.Smr.Coordination.Clients;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.Sessions;
using Akka.Smr.Coordination.Watches;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Keys;

/// <summary>Keys with values, in one order of revisions for the whole store.</summary>
/// <remarks>
/// Every call ends within the group's <c>request-timeout</c>, but for long lists, for large transactions, and for writes
/// that somebody has in his <see cref="KeyCache"/>. It throws
/// <see cref="StoreRefusedException"/> if the store has refused, <see cref="SmrRejectedException"/> if certainly nothing was done, and
/// <see cref="SmrUnknownOutcomeException"/> if nobody here knows. Until then it is sent again without being done twice. A key is a text of one character at
/// least; what is no Unicode is refused with an <see cref="ArgumentException"/>.
/// </remarks>
public sealed class KeyStore
{
    private readonly StoreClient _store;
    private readonly ChangeReader _changes;
    private readonly Func<KeyStore, KeyRange, KeyCache> _cache;
    private readonly ConcurrentDictionary<KeyRange, KeyCache> _caches = new();

    internal KeyStore(StoreClient store, ChangeReader changes, Func<KeyStore, KeyRange, KeyCache> cache) => (_store, _changes, _cache) = (store, changes, cache);

    /// <summary>Reads a key; null if it is not there.</summary>
    /// <param name="key">The key.</param>
    /// <param name="options">How; null for the present.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public Task<KeyEntry?> Get(string key, ReadOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= new ReadOptions();
        return Read(KeyRange.One(key), options, static read => read.Kvs.Count > 0 ? KeyEntry.Of(read.Kvs[0]) : null, cancellationToken);
    }

    /// <summary>Reads keys, all as of one revision.</summary>
    /// <param name="keys">Which.</param>
    /// <param name="options">How; null for the present.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public Task<KeyList> List(KeyRange keys, ReadOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= new ReadOptions();
        return Read(keys, options, static read => KeyList.Of(read, read.Header.Revision), cancellationToken);
    }

    /// <summary>Puts a value, and returns the revision that it made.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value.</param>
    /// <param name="session">With which it goes; null for none.</param>
    /// <param name="cancellationToken">Ends the waiting, not the putting.</param>
    public Task<long> Put(string key, ReadOnlyMemory<byte> value, Session? session = null, CancellationToken cancellationToken = default) =>
        _store.Execute<PutResponse, long>(KeyOperation.Put(key, value, session).Request.RequestPut, static put => put.Header.Revision, cancellationToken);

    /// <summary>Puts a text, and returns the revision that it made.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value, as UTF-8.</param>
    /// <param name="session">With which it goes; null for none.</param>
    /// <param name="cancellationToken">Ends the waiting, not the putting.</param>
    public Task<long> Put(string key, string value, Session? session = null, CancellationToken cancellationToken = default) =>
        Put(key, Encoding.UTF8.GetBytes(value), session, cancellationToken);

    /// <summary>Creates a key whose name is the prefix and a number of twenty digits, greater than that of all keys before.</summary>
    /// <param name="prefix">The beginning of its name.</param>
    /// <param name="value">The value.</param>
    /// <param name="session">With which it goes; null for none.</param>
    /// <param name="cancellationToken">Ends the waiting, not the putting.</param>
    public Task<KeyEntry> PutNext(string prefix, ReadOnlyMemory<byte> value, Session? session = null, CancellationToken cancellationToken = default) =>
        _store.Execute<CreatedKey, KeyEntry>(
            new PutNext { Prefix = prefix.Length > 0 ? KeyBytes.Of(prefix) : ByteString.Empty, Value = ByteString.CopyFrom(value.Span), Lease = session?.Id ?? 0 },
            static created => KeyEntry.Of(created.Kv),
            cancellationToken);

    /// <summary>Deletes keys, and returns how many there were.</summary>
    /// <param name="keys">Which.</param>
    /// <param name="cancellationToken">Ends the waiting, not the deletion.</param>
    public Task<long> Delete(KeyRange keys, CancellationToken cancellationToken = default)
    {
        var (key, end) = KeyBytes.Of(keys);
        return _store.Execute<DeleteRangeResponse, long>(new DeleteRangeRequest { Key = key, RangeEnd = end }, static done => done.Deleted, cancellationToken);
    }

    /// <summary>Does one of two lists at once, by whether all conditions hold.</summary>
    /// <param name="conditions">The conditions.</param>
    /// <param name="then">What is done if they hold. No key may be changed twice.</param>
    /// <param name="otherwise">What is done if one does not; null for nothing.</param>
    /// <param name="cancellationToken">Ends the waiting, not the transaction.</param>
    public Task<TransactionResult> Transact(
        IReadOnlyList<KeyCondition> conditions, IReadOnlyList<KeyOperation> then, IReadOnlyList<KeyOperation>? otherwise = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(conditions);
        ArgumentNullException.ThrowIfNull(then);
        var transaction = new TxnRequest
        {
            Compare = { conditions.SelectMany(condition => condition.Compares) },
            Success = { then.Select(operation => operation.Request) },
            Failure = { (otherwise ?? []).Select(operation => operation.Request) },
        };
        return Run();

        async Task<TransactionResult> Run() =>
            TransactionResult.Of(await _store.Transact(transaction, cancellationToken).ConfigureAwait(false));
    }

    /// <summary>
    /// Tells every change in order, once, without a gap, over any failure. Throws <see cref="RevisionCompactedException"/> if what is next
    /// is not kept any more. Nothing is read ahead of who is slow, beyond a page of changes.
    /// </summary>
    /// <param name="keys">Which.</param>
    /// <param name="options">From where on; null for what comes after the call, see <see cref="WatchOptions.FromRevision"/>.</param>
    /// <param name="cancellationToken">Ends it by an <see cref="OperationCanceledException"/>.</param>
    public IAsyncEnumerable<KeyChange> Watch(KeyRange keys, WatchOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= new WatchOptions();
        ArgumentOutOfRangeException.ThrowIfNegative(options.FromRevision, nameof(options));
        var (key, end) = KeyBytes.Of(keys);
        var after = options.FromRevision > 0 ? Task.FromResult(options.FromRevision - 1) : _changes.Present(cancellationToken);
        var span = new KeySpan { Key = key, RangeEnd = end };
        var watch = new Watch([span], options.WithPrevious) { StartsAtPresent = options.FromRevision == 0 };
        return Tell(watch, after, cancellationToken);
    }

    /// <summary>Keys that this node keeps in memory, and that are never old all the same. The same keys are kept once.</summary>
    /// <param name="keys">Which. Few and large spans cost the group less than many small ones.</param>
    public KeyCache Cached(KeyRange keys)
    {
        KeyBytes.Of(keys);
        return _caches.GetOrAdd(keys, range => _cache(this, range));
    }

    /// <summary>Forgets what keys were before a revision. What they were at it is kept.</summary>
    /// <param name="revision">The revision.</param>
    /// <param name="cancellationToken">Ends the waiting, not the compaction.</param>
    public async Task Compact(long revision, CancellationToken cancellationToken = default)
    {
        try
        {
            await _store.Execute<CompactionResponse>(new CompactionRequest { Revision = revision }, cancellationToken).ConfigureAwait(false);
        }
        catch (StoreRefusedException refused) when (refused.Code == StoreRefusedException.Compacted)
        {
            // It was forgotten before.
        }
    }

    private Task<T> Read<T>(KeyRange keys, ReadOptions options, Func<RangeResponse, T> read, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(options.Revision, nameof(options));
        ArgumentOutOfRangeException.ThrowIfNegative(options.Limit, nameof(options));
        var (key, end) = KeyBytes.Of(keys);
        var question = new RangeRequest { Key = key, RangeEnd = end, Revision = options.Revision, Limit = options.Limit, KeysOnly = options.KeysOnly };
        var consistency = options.Consistency ?? ReadConsistency.Linearizable;
        return end.IsEmpty && options.Revision == 0 ? _store.Query(question, read, consistency, cancellationToken) : ReadMany();

        async Task<T> ReadMany()
        {
            try
            {
                return read(await _store.Range(question, consistency, cancellationToken).ConfigureAwait(false));
            }
            catch (StoreRefusedException refused) when (refused.Code == StoreRefusedException.Compacted)
            {
                var status = await _store.Query<StoreStatus>(new GetStoreStatus(), cancellationToken: cancellationToken).ConfigureAwait(false);
                throw new RevisionCompactedException(status.CompactRevision);
            }
        }
    }

    private async IAsyncEnumerable<KeyChange> Tell(Watch watch, Task<long> after, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var page in _changes.Read(watch, await after.ConfigureAwait(false), cancellationToken).ConfigureAwait(false))
        {
            // A revision is delivered whole or not at all.
            var incomplete = watch.WithPrevious ? page.Events.FirstOrDefault(Watches.Watch.LacksPrevious)?.Kv : null;
            foreach (var happened in page.Events)
            {
                if (happened.Kv.ModRevision == incomplete?.ModRevision)
                    throw RevisionCompactedException.OfPreviousValue(incomplete.Key.ToStringUtf8(), incomplete.ModRevision);
                yield return KeyChange.Of(happened);
            }
        }
    }
}
