using System.Runtime.CompilerServices;
using Akka.Smr.Coordination.Lines;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.Watching;
using Google.Protobuf;
using Change = Akka.Smr.Coordination.Protos.Event;

namespace Akka.Smr.Coordination.Etcd.Stores;

/// <summary>The store of this actor system's coordination, as the services use it. Refusals and failures are exceptions, which <see cref="Errors.Failures"/> reads.</summary>
internal sealed class GroupStore(Coordination coordination)
{
    /// <summary>Has a command done once.</summary>
    public Task<T> Execute<T>(IMessage command, CancellationToken cancellationToken)
        where T : class, IMessage => coordination.Store.Execute<T>(command, cancellationToken);

    /// <summary>Asks what is so now, or, if it may be old, what this node knows.</summary>
    public Task<T> Query<T>(IMessage query, bool mayBeOld, CancellationToken cancellationToken)
        where T : class, IMessage => coordination.Store.Query<T>(query, ConsistencyOf(mayBeOld), cancellationToken);

    /// <summary>Reads keys, however many there are.</summary>
    public Task<RangeResponse> Range(RangeRequest request, CancellationToken cancellationToken) =>
        coordination.Store.Range(request, ConsistencyOf(request.Serializable), cancellationToken);

    /// <summary>The holders and waiters under a prefix. As in etcd, those of nested names count too.</summary>
    public WaitQueue QueueAt(ByteString prefix) => new(coordination, prefix, includesNested: true);

    /// <summary>The revision that is newest now. What this node writes after the call has a greater one.</summary>
    public Task<long> Revision(CancellationToken cancellationToken) => coordination.Store.Revision(cancellationToken);

    /// <summary>
    /// What changes in a span of keys after a revision, on and on, over any failure. Every answer goes on where the one before has ended; some have no
    /// changes, and say only how far it is. A revision is never cut in two: clients go on behind the last one that they have seen.
    /// </summary>
    public async IAsyncEnumerable<Changes> Follow(Watch watch, long after, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var begun = new List<Change>();
        await foreach (var page in coordination.Changes.Read(watch, after, cancellationToken).ConfigureAwait(false))
        {
            begun.AddRange(page.Events);
            var told = begun.TakeWhile(change => change.Kv.ModRevision <= page.UpToRevision).ToList();
            begun.RemoveRange(0, told.Count);
            yield return new Changes { Events = { told }, UpToRevision = page.UpToRevision };
        }
    }

    private static ReadConsistency ConsistencyOf(bool mayBeOld) => mayBeOld ? ReadConsistency.Local : ReadConsistency.Linearizable;
}
