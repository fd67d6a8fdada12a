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

/// <summary>A key-value store in which all changes are ordered by a single, store-wide revision.</summary>
/// <remarks>
/// Every call completes within the group's <c>request-timeout</c>, except long lists, large transactions and writes to keys that are in a
/// <see cref="KeyCache"/>. Until then the request is retried, and is never applied twice. A call throws <see cref="StoreRefusedException"/>
/// if the store refused it, <see cref="SmrRejectedException"/> if it certainly had no effect, and <see cref="SmrUnknownOutcomeException"/>
/// if the outcome is unknown. A key is a non-empty string. A key that is not valid Unicode causes an <see cref="ArgumentException"/>.
/// </remarks>
public sealed class KeyStore
{
    private readonly StoreClient _store;
    private readonly ChangeReader _changes;
    private readonly Func<KeyStore, KeyRange, KeyCache> _cache;
    private readonly ConcurrentDictionary<KeyRange, KeyCache> _caches = new();

    internal KeyStore(StoreClient store, ChangeReader changes, Func<KeyStore, KeyRange, KeyCache> cache) =>
        (_store, _changes, _cache) = (store, changes, cache);

    /// <summary>Reads a key, or returns null if it does not exist.</summary>
    /// <param name="key">The key.</param>
    /// <param name="options">The read options; null for a linearizable read of the current revision.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<KeyEntry?> Get(string key, ReadOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= new ReadOptions();
        return Read(KeyRange.One(key), options, static read => read.Kvs.Count > 0 ? KeyEntry.Of(read.Kvs[0]) : null, cancellationToken);
    }

    /// <summary>Reads a range of keys at one revision.</summary>
    /// <param name="keys">The keys to read.</param>
    /// <param name="options">The read options; null for a linearizable read of the current revision.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task<KeyList> List(KeyRange keys, ReadOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= new ReadOptions();
        return Read(keys, options, static read => KeyList.Of(read, read.Header.Revision), cancellationToken);
    }

    /// <summary>Puts a value and returns the new revision.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value.</param>
    /// <param name="session">The session that owns the key, which is deleted when the session ends; null for none.</param>
    /// <param name="cancellationToken">Cancels the wait. The write may still be applied.</param>
    public Task<long> Put(string key, ReadOnlyMemory<byte> value, Session? session = null, CancellationToken cancellationToken = default) =>
        _store.Execute<PutResponse, long>(
            KeyOperation.Put(key, value, session).Request.RequestPut, static put => put.Header.Revision, cancellationToken);

    /// <summary>Puts a text value and returns the new revision.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value, as UTF-8.</param>
    /// <param name="session">The session that owns the key, which is deleted when the session ends; null for none.</param>
    /// <param name="cancellationToken">Cancels the wait. The write may still be applied.</param>
    public Task<long> Put(string key, string value, Session? session = null, CancellationToken cancellationToken = default) =>
        Put(key, Encoding.UTF8.GetBytes(value), session, cancellationToken);

    /// <summary>Creates a sequential key: the prefix followed by a 20-digit number that is greater than that of all earlier keys.</summary>
    /// <param name="prefix">The prefix of the key.</param>
    /// <param name="value">The value.</param>
    /// <param name="session">The session that owns the key, which is deleted when the session ends; null for none.</param>
    /// <param name="cancellationToken">Cancels the wait. The write may still be applied.</param>
    public Task<KeyEntry> PutNext(
        string prefix, ReadOnlyMemory<byte> value, Session? session = null, CancellationToken cancellationToken = default) =>
        _store.Execute<CreatedKey, KeyEntry>(
            new PutNext
            {
                Prefix = prefix.Length > 0 ? KeyBytes.Of(prefix) : ByteString.Empty,
                Value = ByteString.CopyFrom(value.Span),
                Lease = session?.Id ?? 0
            },
            static created => KeyEntry.Of(created.Kv),
            cancellationToken);

    /// <summary>Deletes keys and returns the number deleted.</summary>
    /// <param name="keys">The keys to delete.</param>
    /// <param name="cancellationToken">Cancels the wait. The deletion may still be applied.</param>
    public Task<long> Delete(KeyRange keys, CancellationToken cancellationToken = default)
    {
        var (key, end) = KeyBytes.Of(keys);
        return _store.Execute<DeleteRangeResponse, long>(
            new DeleteRangeRequest { Key = key, RangeEnd = end }, static done => done.Deleted, cancellationToken);
    }

    /// <summary>Atomically evaluates the conditions and runs one of two lists of operations.</summary>
    /// <param name="conditions">The conditions.</param>
    /// <param name="then">The operations to run if all conditions hold. No key may be changed twice.</param>
    /// <param name="otherwise">The operations to run if a condition does not hold; null for none.</param>
    /// <param name="cancellationToken">Cancels the wait. The transaction may still be applied.</param>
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
    /// Streams every change in order, exactly once and without gaps, across node and network failures. Throws
    /// <see cref="RevisionCompactedException"/> if the next change is no longer retained. At most one page of changes is read ahead of a
    /// slow consumer.
    /// </summary>
    /// <param name="keys">The keys to watch.</param>
    /// <param name="options">
    /// The watch options; null to watch the changes after this call. See <see cref="WatchOptions.FromRevision"/>.
    /// </param>
    /// <param name="cancellationToken">Ends the stream with an <see cref="OperationCanceledException"/>.</param>
    public IAsyncEnumerable<KeyChange> Watch(KeyRange keys, WatchOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= new WatchOptions();
        ArgumentOutOfRangeException.ThrowIfNegative(options.FromRevision, nameof(options));
        var (key, end) = KeyBytes.Of(keys);
        var after = options.FromRevision > 0 ? Task.FromResult(options.FromRevision - 1) : _changes.CurrentRevision(cancellationToken);
        var span = new KeySpan { Key = key, RangeEnd = end };
        var watch = new Watch([span], options.WithPrevious) { StartsAtPresent = options.FromRevision == 0 };
        return StreamChanges(watch, after, cancellationToken);
    }

    /// <summary>Returns an in-memory cache of keys that is never stale. Calls with the same range return the same cache.</summary>
    /// <param name="keys">The keys to cache. A few large ranges cost the group less than many small ones.</param>
    public KeyCache Cached(KeyRange keys)
    {
        KeyBytes.Of(keys);
        return _caches.GetOrAdd(keys, range => _cache(this, range));
    }

    /// <summary>Discards the history before a revision. The state at that revision is retained.</summary>
    /// <param name="revision">The revision.</param>
    /// <param name="cancellationToken">Cancels the wait. The compaction may still be applied.</param>
    public async Task Compact(long revision, CancellationToken cancellationToken = default)
    {
        try
        {
            await _store.Execute<CompactionResponse>(new CompactionRequest { Revision = revision }, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (StoreRefusedException refused) when (refused.Code == StoreRefusedException.Compacted)
        {
            // The revision is already compacted.
        }
    }

    private Task<T> Read<T>(KeyRange keys, ReadOptions options, Func<RangeResponse, T> read, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(options.Revision, nameof(options));
        ArgumentOutOfRangeException.ThrowIfNegative(options.Limit, nameof(options));
        var (key, end) = KeyBytes.Of(keys);
        var request =
            new RangeRequest { Key = key, RangeEnd = end, Revision = options.Revision, Limit = options.Limit, KeysOnly = options.KeysOnly };
        var consistency = options.Consistency ?? ReadConsistency.Linearizable;
        return end.IsEmpty && options.Revision == 0 ? _store.Query(request, read, consistency, cancellationToken) : ReadMany();

        async Task<T> ReadMany()
        {
            try
            {
                return read(await _store.Range(request, consistency, cancellationToken).ConfigureAwait(false));
            }
            catch (StoreRefusedException refused) when (refused.Code == StoreRefusedException.Compacted)
            {
                var status = await _store.Query<StoreStatus>(new GetStoreStatus(), cancellationToken: cancellationToken)
                    .ConfigureAwait(false);
                throw new RevisionCompactedException(status.CompactRevision);
            }
        }
    }

    private async IAsyncEnumerable<KeyChange> StreamChanges(
        Watch watch, Task<long> after, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var page in _changes.Read(watch, await after.ConfigureAwait(false), cancellationToken).ConfigureAwait(false))
        {
            // A revision is delivered whole or not at all.
            var incomplete = watch.WithPrevious ? page.Events.FirstOrDefault(Watches.Watch.LacksPrevious)?.Kv : null;
            foreach (var change in page.Events)
            {
                if (change.Kv.ModRevision == incomplete?.ModRevision)
                    throw RevisionCompactedException.OfPreviousValue(incomplete.Key.ToStringUtf8(), incomplete.ModRevision);
                yield return KeyChange.Of(change);
            }
        }
    }
}
