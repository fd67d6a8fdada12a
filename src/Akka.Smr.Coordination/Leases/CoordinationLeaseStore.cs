using Akka.Actor;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Sessions;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Coordination.Leases;

/// <summary>
/// Stores each lease as the coordination key <c>akka.lease/NAME</c>. The value is the owner's name, and the key is deleted when the owner's
/// session ends.
/// </summary>
internal sealed class CoordinationLeaseStore(ActorSystem system) : ILeaseStore
{
    /// <summary>The prefix of all lease keys.</summary>
    public const string Prefix = "akka.lease/";

    private readonly Lock _loading = new();
    private Task<Coordination>? _service;

    public async Task<LeaseOwner?> Read(string lease, CancellationToken cancellationToken)
    {
        var service = await Service().WaitAsync(cancellationToken).ConfigureAwait(false);
        var entry = await service.Keys.Get(
            Prefix + lease, new ReadOptions { Consistency = ReadConsistency.Linearizable }, cancellationToken).ConfigureAwait(false);
        return entry is null ? null : new LeaseOwner(entry.Text, entry.ModRevision);
    }

    public async Task<ILeaseSession> Open(TimeSpan timeToLive, TimeSpan timeToStop, CancellationToken cancellationToken)
    {
        var service = await Service().WaitAsync(cancellationToken).ConfigureAwait(false);
        return new LeaseSession(
            await service.OpenSession(new SessionOptions { TimeToLive = timeToLive, LockDelay = timeToStop }, cancellationToken)
                .ConfigureAwait(false));
    }

    public async Task<long?> Claim(string lease, string owner, long readAt, ILeaseSession session, CancellationToken cancellationToken)
    {
        var service = await Service().WaitAsync(cancellationToken).ConfigureAwait(false);
        var (key, own) = (Prefix + lease, ((LeaseSession)session).Session);
        var claimed = await service.Keys.Transact(
            [KeyCondition.ModifiedAt(key, readAt)], [KeyOperation.Put(key, owner, own)],
            cancellationToken: cancellationToken).ConfigureAwait(false);
        if (!claimed.Succeeded)
            return null;

        // The caller retries, and gives this cause if it times out.
        var left = await service.LostHolders.TimeLeft(own.Id, claimed.Revision, isAkkaLease: true, cancellationToken).ConfigureAwait(false);
        return left <= TimeSpan.Zero ? claimed.Revision : throw new TimeoutException(
            $"A restore, recovery or promotion may have lost an owner that still works. Try again in {Math.Ceiling(left.TotalSeconds)} s.");
    }

    public async Task WaitUntilClaimLost(string lease, long token, CancellationToken cancellationToken)
    {
        var service = await Service().WaitAsync(cancellationToken).ConfigureAwait(false);
        var key = KeyBytes.Of(Prefix + lease);
        await service.RetryingKeys.WaitWhile(key, token, entry => entry.ModRevision == token, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Returns the coordination service. The first call starts it on the thread pool, because the caller may be an actor that the cluster's
    /// start-up is waiting for. A failed start is retried on the next call. A simulation has only one thread.
    /// </summary>
    private Task<Coordination> Service()
    {
        if (system.Scheduler is ISimulatedScheduler)
            return Task.FromResult(Coordination.Get(system));
        lock (_loading)
        {
            if (_service is null or { IsFaulted: true })
                _service = Task.Run(() => Coordination.Get(system));
            return _service;
        }
    }

    private sealed class LeaseSession(Session session) : ILeaseSession
    {
        public Session Session => session;

        public bool IsAlive => session.IsAlive;

        public CancellationToken Ended => session.Ended;

        public Task Close() => session.DisposeAsync().AsTask();
    }
}
