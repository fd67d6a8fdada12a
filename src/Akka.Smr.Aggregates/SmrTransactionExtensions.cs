using Akka.Actor;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Aggregates.Regions.Keys;
using Akka.Smr.Aggregates.Regions.Transactions;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;
using Akka.Smr.Model.Keys;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Aggregates;

/// <summary>
/// Transactions and consistent reads across aggregates. They are strictly serializable, also across shards and regions. Each region must
/// have been started, at least as a proxy, on this node and on the nodes that host the other regions. Thread-safe.
/// </summary>
public static class SmrTransactionExtensions
{
    /// <summary>
    /// Begins to declare a transaction without a session. It takes effect at most once, but if its outcome is unknown, a second call may
    /// apply it again. <see cref="AggregateTransaction.WithIdempotencyKey"/> prevents that.
    /// </summary>
    /// <param name="smr">The plugin.</param>
    public static AggregateTransaction Transaction(this Smr smr) => Begin(smr, new TransactionRequest([]), isRead: false);

    /// <summary>
    /// Begins to declare a transaction that takes effect once, however often and through whichever nodes it is committed. Every retry must
    /// have the same steps, and gets the original result. After <c>group.idempotency-key-retention</c> a retry gets
    /// <see cref="UnknownReason.StaleSequence"/> instead, and runs nothing.
    /// </summary>
    /// <param name="smr">The plugin.</param>
    /// <param name="session">A name that the caller chooses.</param>
    /// <param name="sequence">A number from 1 that no other transaction of the session has. They should increase, with any gaps.</param>
    public static AggregateTransaction Transaction(this Smr smr, string session, long sequence)
    {
        ArgumentNullException.ThrowIfNull(session);
        return Begin(smr, new TransactionRequest([]) { Session = session, Sequence = sequence }, isRead: false);
    }

    /// <summary>
    /// Queries up to 64 aggregates as of one moment during the call. The result has their replies and versions. It takes locks only if the
    /// aggregates keep changing, are locked, or have no events.
    /// </summary>
    /// <param name="smr">The plugin.</param>
    /// <param name="reads">The region, id and query of each read.</param>
    /// <exception cref="InvalidOperationException">A region was not started on this node.</exception>
    public static Task<TransactionResult> ReadTogether(this Smr smr, params (string Region, string Id, object Query)[] reads) =>
        smr.ReadTogether(reads, CancellationToken.None);

    /// <inheritdoc cref="ReadTogether(Smr, ValueTuple{string, string, object}[])" path="/*[not(self::param)]" />
    /// <param name="smr">The plugin.</param>
    /// <param name="reads">The region, id and query of each read.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public static Task<TransactionResult> ReadTogether(
        this Smr smr, IEnumerable<(string Region, string Id, object Query)> reads, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(reads);
        var none = Begin(smr, new TransactionRequest([]), isRead: true);
        var all = reads.Aggregate(none, static (before, read) => before.Query(read.Region, read.Id, read.Query));
        return all == none ? Task.FromResult(new TransactionResult()) : all.Commit(cancellationToken);
    }

    /// <summary>
    /// Reads the current version of an aggregate, for <see cref="AggregateTransaction.Expect"/>. To get it together with a reply, use
    /// <c>ReadTogether</c>.
    /// </summary>
    /// <param name="smr">The plugin.</param>
    /// <param name="region">The name of the aggregate's region.</param>
    /// <param name="id">The aggregate's id.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="InvalidOperationException">The region was not started on this node.</exception>
    public static Task<SmrResult<AggregateVersion>> ReadVersion(
        this Smr smr, string region, string id, CancellationToken cancellationToken = default)
    {
        return Convert(Begin(smr, new TransactionRequest([]), isRead: true).Version(region, id).Commit(cancellationToken));

        static async Task<SmrResult<AggregateVersion>> Convert(Task<TransactionResult> reading)
        {
            var read = await reading.ConfigureAwait(false);
            return read.IsDone
                ? new() { Value = read.Versions[0] }
                : new() { Outcome = read.Outcome, Rejection = read.Rejection, Unknown = read.Unknown, Detail = read.Detail };
        }
    }

    /// <summary>
    /// Reads the outcome of the command or transaction that has used an idempotency key, and runs nothing. The reply of a transaction is
    /// its <see cref="TransactionResult"/>.
    /// </summary>
    /// <param name="smr">The plugin.</param>
    /// <param name="region">The name of the aggregate's region.</param>
    /// <param name="id">The aggregate to which the command was sent, or the owner of the transaction's key.</param>
    /// <param name="key">The key.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="InvalidOperationException">The region was not started on this node.</exception>
    public static Task<SmrResult<SmrKeyOutcome>> LookUpKey(
        this Smr smr, string region, string id, string key, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(smr);
        ArgumentException.ThrowIfNullOrEmpty(region);
        ArgumentException.ThrowIfNullOrEmpty(id);
        Identifiers.ThrowIfMalformed(id, "aggregate id");
        if (RegionExtension.Of(smr.System).Find(region) is null)
            throw new InvalidOperationException(RegionExtension.NotStarted(region));
        var (_, caller, result) = smr.Client(RegionGroups.NameOf(region, 0)).NewCall<SmrKeyOutcome>(cancellationToken);
        if (!result.IsCompleted)
            KeyedCall.LookUp(smr.System, new AggregateAddress(region, id), key, caller);
        return result;
    }

    private static AggregateTransaction Begin(Smr smr, TransactionRequest empty, bool isRead)
    {
        ArgumentNullException.ThrowIfNull(smr);
        return new AggregateTransaction(empty, (request, cancellationToken) => Run(smr, request, isRead, cancellationToken));
    }

    private static Task<TransactionResult> Run(Smr smr, TransactionRequest request, bool isRead, CancellationToken cancellationToken)
    {
        var regions = RegionExtension.Of(smr.System);
        foreach (var aggregate in request.Steps.Select(static step => step.Aggregate).Concat(request.Owners()))
        {
            if (regions.Find(aggregate.Region) is null)
                throw new InvalidOperationException(RegionExtension.NotStarted(aggregate.Region));
        }

        try
        {
            request = request.WithKey(smr.System.Serialization);
        }
        catch (Exception thrown)
        {
            var rejection = TransactionResults.Rejected(SmrRejection.NotSerializable, $"A step can't be serialized: {thrown.Message}");
            return Task.FromResult(rejection with { Id = request.Id ?? "" });
        }

        var region = request.Steps[0].Aggregate.Region;
        var (_, caller, result) = smr.Client(RegionGroups.NameOf(region, 0)).NewCall<TransactionResult>(cancellationToken);
        if (!result.IsCompleted)
            regions.TransactionDriverFor(region).Tell(new TransactionDriver.Run(request, caller, isRead), ActorRefs.NoSender);
        if (request.IdempotencyKey is var (owner, key))
        {
            EventDelivery.Of(key)?.Add(new DeliveryRequest(
                $"{owner.Region}/{owner.Id}", key, token => smr.LookUpKey(owner.Region, owner.Id, key, token),
                async token => (await Run(smr, request, isRead, token).ConfigureAwait(false)).Outcome));
        }

        return Unwrap();

        async Task<TransactionResult> Unwrap()
        {
            var answer = await result.ConfigureAwait(false);
            return answer.Value ?? TransactionResults.Of(answer) with { Id = request.Id ?? "" };
        }
    }
}
