using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Akka.Event;
using Akka.Smr.Coordination.Clients;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.Store;
using Akka.Smr.Coordination.WaitQueues;
using Akka.Smr.Coordination.Watches;
using Google.Protobuf;
using Change = Akka.Smr.Coordination.Protos.Event;
using SessionList = Akka.Smr.Coordination.Protos.Sessions;

namespace Akka.Smr.Coordination.Etcd.Services;

/// <summary>
/// The coordination store, as the gRPC services use it. Refusals and failures are exceptions, which <see cref="Errors.Failures"/> maps.
/// </summary>
internal sealed class GroupStore(Coordination coordination, int maxRequestBytes) : IDisposable
{
    private const int MaxLargeInFlight = 1;

    private static readonly TimeSpan MaxLargeWait = TimeSpan.FromMinutes(1);

    // A request fails with any of its parts. If a whole burst sent its parts at once, almost no request would complete.
    private readonly SemaphoreSlim _large = new(MaxLargeInFlight);

    /// <summary>Executes a command exactly once.</summary>
    public Task<T> Execute<T>(IMessage command, CancellationToken cancellationToken)
        where T : class, IMessage => command.CalculateSize() is var size && size > maxRequestBytes
        ? Task.FromException<T>(new SmrRejectedException(SmrRejection.TooLarge, $"The request exceeds {maxRequestBytes} bytes."))
        : size > coordination.Store.MaxEntryBytes ? ExecuteLarge<T>(command, cancellationToken)
        : coordination.Store.Execute<T>(command, cancellationToken);

    /// <summary>Runs a linearizable query, or a local one if stale results are allowed.</summary>
    public Task<T> Query<T>(IMessage query, bool allowStale, CancellationToken cancellationToken)
        where T : class, IMessage => coordination.Store.Query<T>(query, ConsistencyOf(allowStale), cancellationToken);

    /// <summary>Reads any number of keys.</summary>
    public Task<RangeResponse> Range(RangeRequest request, CancellationToken cancellationToken) =>
        RangePages.Read(
            coordination.Store, request, page => Read<RangeResponse>(page, request.Serializable, cancellationToken), cancellationToken);

    /// <summary>Runs a transaction. One that is read-only and fits a message does not enter the log, and may be serializable.</summary>
    public Task<TxnResponse> Transact(TxnRequest request, bool isSerializable, CancellationToken cancellationToken) =>
        TransactionRules.IsReadOnly(request) && request.CalculateSize() <= coordination.Store.MaxEntryBytes
            ? TransactionPages.Query(
                coordination.Store, request, read => Read<TxnResponse>(read, isSerializable, cancellationToken), cancellationToken)
            : TransactionPages.Execute(
                coordination.Store, request, limited => Execute<TxnResponse>(limited, cancellationToken), cancellationToken);

    /// <summary>Puts a value, however large the previous one is.</summary>
    public Task<PutResponse> Put(PutRequest request, CancellationToken cancellationToken)
    {
        return request.PrevKv ? WithPrevious() : Execute<PutResponse>(request, cancellationToken);

        async Task<PutResponse> WithPrevious()
        {
            var transaction = new TxnRequest { Principal = request.Principal, Success = { new RequestOp { RequestPut = request } } };
            var done = await Transact(transaction, isSerializable: false, cancellationToken).ConfigureAwait(false);
            return new PutResponse { Header = done.Header, PrevKv = done.Responses[0].ResponsePut.PrevKv };
        }
    }

    /// <summary>Deletes keys, however large their previous values are within the limit of a transaction.</summary>
    public async Task<DeleteRangeResponse> Delete(DeleteRangeRequest request, CancellationToken cancellationToken)
    {
        if (!request.PrevKv)
            return await Execute<DeleteRangeResponse>(request, cancellationToken).ConfigureAwait(false);
        var transaction = new TxnRequest { Principal = request.Principal, Success = { new RequestOp { RequestDeleteRange = request } } };
        var done = await coordination.Store.Transact(transaction, cancellationToken).ConfigureAwait(false);
        var deleted = done.Responses[0].ResponseDeleteRange;
        deleted.Header = done.Header;
        return deleted;
    }

    /// <summary>Reads the status of the nearest replica, once it has applied all that this node has answered.</summary>
    public Task<StoreStatus> LocalStatus(CancellationToken cancellationToken) =>
        coordination.Store.QueryMonotonic<StoreStatus>(new GetStoreStatus(), cancellationToken);

    /// <summary>Hashes the nearest replica's entries at a revision. It reads pages, so that the replica keeps applying commands.</summary>
    public async Task<uint> HashAt(long revision, CancellationToken cancellationToken)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var rest = new RangeRequest { Key = KeyBytes.Zero, RangeEnd = KeyBytes.Zero, Revision = revision, Serializable = true };
        rest.MaxBytes = coordination.Store.MaxReplyBytes;
        while (true)
        {
            var page = await coordination.Store.Query<RangeResponse>(rest, ReadConsistency.Local, cancellationToken).ConfigureAwait(false);
            foreach (var entry in page.Kvs)
                hash.AppendData(entry.ToByteArray());
            if (!page.More)
                return BinaryPrimitives.ReadUInt32LittleEndian(hash.GetHashAndReset());
            rest.Key = ByteString.CopyFrom([.. page.Kvs[^1].Key.Span, 0]);
        }
    }

    /// <summary>Lists all sessions, however many there are.</summary>
    public Task<SessionList> Sessions(CancellationToken cancellationToken) => SessionPages.ReadAll(coordination.Store, cancellationToken);

    /// <summary>Reads one session, however many keys it has.</summary>
    public Task<SessionList> Session(GetSessions query, CancellationToken cancellationToken) =>
        SessionPages.ReadOne(coordination.Store, query, cancellationToken);

    /// <summary>The holders and waiters under a prefix. As in etcd, those of nested names count too.</summary>
    public WaitQueue QueueAt(ByteString prefix) => new(coordination, prefix, includesNested: true);

    /// <inheritdoc cref="LostHolders.WaitOut" />
    public Task WaitOutLostHolders(long session, long revision, CancellationToken cancellationToken) =>
        coordination.LostHolders.WaitOut(session, revision, cancellationToken);

    /// <summary>Waits for lost holders before a session joins a queue. Fails like any request if the group is unavailable.</summary>
    public async Task WaitOutLostHolders(long session, CancellationToken cancellationToken)
    {
        var left = await coordination.LostHolders.TimeLeft(session, LostHolders.UnknownRevision, isAkkaLease: false, cancellationToken)
            .ConfigureAwait(false);
        if (left > TimeSpan.Zero)
            await WaitOutLostHolders(session, LostHolders.UnknownRevision, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Reads the current revision. Writes by this node after the call get a greater revision.</summary>
    public Task<long> Revision(CancellationToken cancellationToken) => coordination.Store.Revision(cancellationToken);

    /// <summary>
    /// Streams the changes of a watch after a revision, in consecutive pages and across failures. A page without changes only reports
    /// progress. A revision is never split, because clients resume after the last revision that they have seen.
    /// </summary>
    public async IAsyncEnumerable<Changes> Follow(Watch watch, long after, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var pending = new List<Change>();
        await foreach (var page in coordination.Changes.Read(watch, after, cancellationToken).ConfigureAwait(false))
        {
            pending.AddRange(page.Events);
            var complete = pending.TakeWhile(change => change.Kv.ModRevision <= page.UpToRevision).ToList();
            pending.RemoveRange(0, complete.Count);
            yield return new Changes { Events = { complete }, UpToRevision = page.UpToRevision };
        }
    }

    public void Dispose() => _large.Dispose();

    private async Task<T> ExecuteLarge<T>(IMessage command, CancellationToken cancellationToken)
        where T : class, IMessage
    {
        // The store checks permissions only after the last part, so a client without credentials could occupy the room for parts.
        if (command is IGuardedRequest { Principal: { } principal })
        {
            var login = new GetStoreStatus { Principal = principal, Access = new AccessQuery { Demand = new() } };
            await Query<StoreStatus>(login, allowStale: false, cancellationToken).ConfigureAwait(false);
        }

        if (!await _large.WaitAsync(MaxLargeWait, cancellationToken).ConfigureAwait(false))
            throw new SmrRejectedException(SmrRejection.Overloaded, $"The request has waited {MaxLargeWait} for other large ones. Retry.");
        try
        {
            return await coordination.Store.ExecuteAnySize<T>(command, cancellationToken).ConfigureAwait(false);
        }
        catch (SmrRejectedException rejected) when (rejected.Reason is SmrRejection.NotHandled or SmrRejection.NotYetHandled)
        {
            // Clients compare the text of etcd's error, so only the log can give the remedy.
            Logging.GetLogger(coordination.Host, typeof(EtcdServer)).Warning(
                "An etcd request of {0} bytes is too large until the upgrade is complete. {1}", command.CalculateSize(), rejected.Message);
            throw new SmrRejectedException(SmrRejection.TooLarge, rejected.Message);
        }
        finally
        {
            _large.Release();
        }
    }

    // An etcd member replies after it has applied a write, so clients expect a serializable read there to include that write.
    private Task<T> Read<T>(IMessage query, bool isSerializable, CancellationToken cancellationToken)
        where T : class, IMessage => isSerializable
        ? coordination.Store.QueryMonotonic<T>(query, cancellationToken)
        : Query<T>(query, allowStale: false, cancellationToken);

    private static ReadConsistency ConsistencyOf(bool allowStale) => allowStale ? ReadConsistency.Local : ReadConsistency.Linearizable;
}
