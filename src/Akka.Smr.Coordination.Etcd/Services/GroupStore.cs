using System.Runtime.CompilerServices;
using Akka.Smr.Coordination.Clients;
using Akka.Smr.Coordination.Protos;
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
    private readonly CommandAdmission _commands = new(coordination, maxRequestBytes);

    /// <inheritdoc cref="StoreClient.MaxReplyBytes" />
    public int PageBytes => coordination.Store.MaxReplyBytes;

    /// <inheritdoc cref="CommandAdmission.Execute" />
    public Task<T> Execute<T>(IMessage command, CancellationToken cancellationToken)
        where T : class, IMessage => _commands.Execute<T>(command, cancellationToken);

    /// <summary>Runs a linearizable query, or a local one if stale results are allowed.</summary>
    public Task<T> Query<T>(IMessage query, bool allowStale, CancellationToken cancellationToken)
        where T : class, IMessage =>
        coordination.Store.Query<T>(query, allowStale ? ReadConsistency.Local : ReadConsistency.Linearizable, cancellationToken);

    /// <summary>Returns the operations on keys for one call.</summary>
    public KeyRequests Keys(ReplyShare reply, CancellationToken cancellationToken) =>
        new(coordination.Store, _commands, reply, cancellationToken);

    /// <summary>Reads the status of the nearest replica, once it has applied all that this node has answered.</summary>
    public Task<StoreStatus> LocalStatus(CancellationToken cancellationToken) =>
        coordination.Store.QueryMonotonic<StoreStatus>(new GetStoreStatus(), cancellationToken);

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

    public void Dispose() => _commands.Dispose();
}
