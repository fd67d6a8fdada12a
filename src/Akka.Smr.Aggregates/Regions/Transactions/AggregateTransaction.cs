using System.Collections.Immutable;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Regions.Transactions;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Aggregates;

/// <summary>
/// A transaction that is being declared. Nothing is sent or locked until <see cref="Commit"/>. It is immutable and thread-safe: each method
/// returns a new transaction with one more step.
/// </summary>
/// <remarks>
/// The steps of one aggregate run in the order in which they were added, and each sees the changes of the earlier ones. A transaction has
/// at most 64 steps.
/// </remarks>
/// <example>
/// <code>
/// var result = await smr.Transaction().WithIdempotencyKey("accounts", owner: "ann", key: "transfer-17")
///     .Execute("accounts", "ann", new Withdraw(10))
///     .Execute("accounts", "bob", new Deposit(10))
///     .Commit();
/// </code>
/// </example>
public sealed class AggregateTransaction
{
    private readonly TransactionRequest _request;
    private readonly Func<TransactionRequest, CancellationToken, Task<TransactionResult>> _commit;

    internal AggregateTransaction(
        TransactionRequest request, Func<TransactionRequest, CancellationToken, Task<TransactionResult>> commit) =>
        (_request, _commit) = (request, commit);

    /// <summary>Adds a command. If its handler refuses it or throws, the transaction fails and no step has any effect.</summary>
    /// <param name="region">The name of the aggregate's region.</param>
    /// <param name="id">The aggregate's id.</param>
    /// <param name="command">A command of the aggregate, without an envelope.</param>
    public AggregateTransaction Execute(string region, string id, object command)
    {
        ArgumentNullException.ThrowIfNull(command);
        return With(region, id, StepKind.Command, command);
    }

    /// <summary>Adds a query, whose reply is valid at the moment of the commit.</summary>
    /// <param name="region">The name of the aggregate's region.</param>
    /// <param name="id">The aggregate's id.</param>
    /// <param name="query">A query of the aggregate, without an envelope.</param>
    public AggregateTransaction Query(string region, string id, object query)
    {
        ArgumentNullException.ThrowIfNull(query);
        return With(region, id, StepKind.Query, query);
    }

    /// <summary>
    /// Adds a condition: the aggregate must have a version that was read earlier. Otherwise the transaction fails with
    /// <see cref="TransactionResult.IsConflict"/>. The version is that from before the transaction, wherever this step is added.
    /// </summary>
    /// <param name="region">The name of the aggregate's region.</param>
    /// <param name="id">The aggregate's id.</param>
    /// <param name="version">The version; <see cref="AggregateVersion.None"/> for an aggregate that must have no events.</param>
    public AggregateTransaction Expect(string region, string id, AggregateVersion version) =>
        With(region, id, StepKind.Expect, message: null, version);

    /// <summary>Replaces the setting <c>transactions.lock-timeout</c> for this transaction.</summary>
    /// <param name="timeout">From zero, for a transaction that waits for no lock, to one minute.</param>
    public AggregateTransaction WithLockTimeout(TimeSpan timeout)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(timeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(timeout, TransactionSettings.Limit);
        return new AggregateTransaction(_request with { LockTimeout = timeout }, _commit);
    }

    /// <summary>
    /// Makes the transaction take effect once, however often and through whichever nodes it is committed. For
    /// <c>group.idempotency-key-retention</c>, a retry gets the first outcome, and other steps with the same owner and key are rejected
    /// with <see cref="SmrRejection.KeyReused"/>. A conflict leaves the key unused.
    /// </summary>
    /// <param name="region">The name of the owner's region.</param>
    /// <param name="owner">
    /// The id of the aggregate to which the key belongs, such as the paying account. It need not exist or take part. The same text with
    /// another owner is another key.
    /// </param>
    /// <param name="key">Any string that is not empty, such as the value of an HTTP <c>Idempotency-Key</c> header.</param>
    /// <exception cref="InvalidOperationException">The transaction has a session.</exception>
    public AggregateTransaction WithIdempotencyKey(string region, string owner, string key)
    {
        ArgumentException.ThrowIfNullOrEmpty(region);
        ArgumentException.ThrowIfNullOrEmpty(owner);
        Identifiers.ThrowIfMalformed(owner, "aggregate id");
        return _request.Session is null
            ? new AggregateTransaction(_request with { IdempotencyKey = (new AggregateAddress(region, owner), key) }, _commit)
            : throw new InvalidOperationException("The transaction has a session. Begin it with Transaction() to use a key instead.");
    }

    /// <summary>
    /// Adds an entry to the metadata that the handlers, events and effects of all steps get. A transaction with metadata also gets the
    /// <c>traceparent</c> of the activity in which it is committed. Keys and values may have 1,024 bytes in all.
    /// </summary>
    /// <param name="key">The entry's name, such as <c>user</c> or <c>correlation</c>. It replaces an earlier entry of that name.</param>
    /// <param name="value">The entry's value.</param>
    public AggregateTransaction WithMetadata(string key, string value) => WithMetadata([KeyValuePair.Create(key, value)]);

    /// <summary>Adds several entries, as <see cref="WithMetadata(string, string)"/> does. With none, it adds only the trace.</summary>
    /// <param name="entries">The entries, such as the metadata of an event or of an effect.</param>
    public AggregateTransaction WithMetadata(IEnumerable<KeyValuePair<string, string>> entries)
    {
        ArgumentNullException.ThrowIfNull(entries);
        return new AggregateTransaction(_request with { Metadata = CallMetadata.Merge(_request.Metadata, entries) }, _commit);
    }

    /// <summary>
    /// Runs all steps as if nothing else ran meanwhile, or none of them. With a key or a session it may be called again after any result,
    /// on any node: the transaction takes effect once.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait, not the transaction. The outcome is then unknown.</param>
    /// <exception cref="InvalidOperationException">There is no step, or a region was not started on this node.</exception>
    public Task<TransactionResult> Commit(CancellationToken cancellationToken = default) =>
        _request.Steps.Count == 0 ? throw new InvalidOperationException("The transaction has no steps. Add one with Execute first.")
        : _request.Validate() is { } rejection ? Task.FromResult(rejection with { Id = _request.Id ?? "" })
        : _commit(_request.Metadata is { } own ? _request with { Metadata = CallMetadata.WithTrace(own) } : _request, cancellationToken);

    /// <summary>Adds a step that reads only the version.</summary>
    internal AggregateTransaction Version(string region, string id) => With(region, id, StepKind.Version, message: null);

    private AggregateTransaction With(string region, string id, StepKind kind, object? message, AggregateVersion expected = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(region);
        ArgumentException.ThrowIfNullOrEmpty(id);
        Identifiers.ThrowIfMalformed(id, "aggregate id");
        var step = (new AggregateAddress(region, id), new Step(_request.Steps.Count, kind, message, expected));
        return new AggregateTransaction(_request with { Steps = _request.Steps.ToImmutableList().Add(step) }, _commit);
    }
}
