using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol.Transactions;

namespace Akka.Smr.Aggregates.Regions.Transactions;

/// <summary>A transaction as its caller has declared it.</summary>
/// <param name="Steps">The steps, in the order in which they were added.</param>
internal sealed record TransactionRequest(IReadOnlyList<(AggregateAddress Aggregate, Step Step)> Steps)
{
    public const int MaxSteps = 64;

    // Every event carries the name. The limit in sessions.max-name-bytes is usually lower.
    private const int MaxSessionLength = 512;

    /// <summary>The caller's session; null for none.</summary>
    public string? Session { get; init; }

    public long Sequence { get; init; }

    /// <summary>Replaces <see cref="TransactionSettings.LockTimeout"/> unless it is null.</summary>
    public TimeSpan? LockTimeout { get; init; }

    public bool IsReadOnly => Steps.All(static step => step.Step.Kind != StepKind.Command);

    /// <summary>The id of a transaction in a session; otherwise null.</summary>
    public string? Id => Session is null ? null : FormattableString.Invariant($"{Session}/{Sequence}");

    /// <summary>
    /// Returns a positive hash of the steps' aggregates and kinds, or zero without a session. It omits the messages, because a deployment
    /// may change their bytes between a call and its retry.
    /// </summary>
    public long Fingerprint()
    {
        if (Session is null)
            return 0;
        var steps = Steps.Select(static step => FormattableString.Invariant(
            $"{(int)step.Step.Kind} {step.Aggregate.Region} {step.Aggregate.Id.Length} {step.Aggregate.Id}"));
        return (BinaryPrimitives.ReadInt64LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes(string.Concat(steps)))) & long.MaxValue) | 1;
    }

    /// <summary>
    /// Groups the steps by aggregate, in the order in which all transactions take their locks. The order never changes, because it does not
    /// depend on the shards. The last aggregate is the home.
    /// </summary>
    public List<(string Region, Participant Steps)> InLockOrder() =>
    [
        .. Steps.GroupBy(static step => step.Aggregate, static step => step.Step)
            .OrderBy(static group => group.Key.Region, StringComparer.Ordinal)
            .ThenBy(static group => Slices.Of(group.Key.Id))
            .ThenBy(static group => group.Key.Id, StringComparer.Ordinal)
            .Select(static group => (group.Key.Region, new Participant(group.Key.Id, [.. group]))),
    ];

    /// <summary>Returns the rejection of a request that exceeds a limit; null if it is valid.</summary>
    public TransactionResult? Validate() =>
        Steps.Count > MaxSteps
            ? TransactionResults.Rejected(
                SmrRejection.TooLarge, $"The transaction has {Steps.Count} steps, but the limit is {MaxSteps}. Split it into several.")
        : Session is "" ? TransactionResults.Rejected(SmrRejection.InvalidSession, "The session name must not be empty.")
        : Session?.Length > MaxSessionLength
            ? TransactionResults.Rejected(
                SmrRejection.InvalidSession, $"The session's name has {Session.Length} characters, but the limit is {MaxSessionLength}.")
        : Session is not null && Sequence < 1
            ? TransactionResults.Rejected(
                SmrRejection.InvalidSession, $"A session's sequence number must be at least 1, but was {Sequence}.")
        : null;
}
