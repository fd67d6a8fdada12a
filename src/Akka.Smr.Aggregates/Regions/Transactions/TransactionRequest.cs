using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Clients;
using Akka.Smr.Model.Keys;
using Akka.Smr.Protocol.Keys;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Values.Keys;

namespace Akka.Smr.Aggregates.Regions.Transactions;

/// <summary>A transaction as its caller has declared it.</summary>
/// <param name="Steps">The steps, in the order in which they were added.</param>
internal sealed record TransactionRequest(IReadOnlyList<(AggregateAddress Aggregate, Step Step)> Steps)
{
    public const int MaxSteps = 64;

    // Every event carries the name.
    private const int MaxSessionLength = 512;

    /// <summary>The caller's session; null for none.</summary>
    public string? Session { get; init; }

    public long Sequence { get; init; }

    /// <summary>The idempotency key, and the aggregate to which it belongs; null for none.</summary>
    public (AggregateAddress Owner, string Text)? IdempotencyKey { get; init; }

    /// <summary>The key for <see cref="IdempotencyKey"/> or <see cref="Session"/>, after <see cref="WithKey"/>.</summary>
    public RequestKey? Key { get; private init; }

    /// <summary>Replaces <see cref="TransactionSettings.LockTimeout"/> unless it is null.</summary>
    public TimeSpan? LockTimeout { get; init; }

    /// <summary>The <see cref="CallMetadata"/>; null for none.</summary>
    public IReadOnlyDictionary<string, string>? Metadata { get; init; }

    public bool IsReadOnly => Steps.All(static step => step.Step.Kind != StepKind.Command);

    /// <summary>The id of a transaction with a session or a key; otherwise null.</summary>
    public string? Id => Session is not null ? FormattableString.Invariant($"{Session}/{Sequence}") : Key is null ? null : IdOf(Key.Id);

    /// <summary>Returns the id of the transaction with an idempotency key.</summary>
    public static string IdOf(UInt128 key) => FormattableString.Invariant($"{key:x32}");

    /// <summary>Returns the aggregates at which the key must be claimed.</summary>
    public IEnumerable<AggregateAddress> Owners() =>
        Session is { } session ? Steps.Select(step => step.Aggregate with { Id = session }).Distinct()
        : IdempotencyKey is var (owner, _) ? [owner]
        : [];

    /// <summary>
    /// Adds the <see cref="Key"/>. Its fingerprint omits the expected versions, because a retry may have read later ones. Exceptions from
    /// the messages' serializers propagate.
    /// </summary>
    public TransactionRequest WithKey(Akka.Serialization.Serialization serialization)
    {
        if (Session is null && IdempotencyKey is null)
            return this;
        var fingerprint = RequestFingerprint.OfText(DescribeSteps());
        foreach (var (_, step) in Steps)
            fingerprint = step.Message is { } message ? fingerprint.Append(ProxyApi.FingerprintOf(serialization, message)) : fingerprint;
        var id = IdempotencyKey is var (owner, text)
            ? RequestKey.IdOf(owner.Region, owner.Id, text)
            : RequestKey.IdOfNumber(RequestKey.NameOf(Session!, Sequence));
        ulong[] subjects = [.. Steps.Select(static step => RequestKey.SubjectOf(step.Aggregate.Region, step.Aggregate.Id)).Distinct()];
        var issuer = IdempotencyKey?.Text is { } key
            ? IssuedKeys.IssuerOf(serialization.System, key, EventDelivery.Of(key)?.Reader)
            : default;
        return this with
        {
            Key = new RequestKey(id, fingerprint) { Session = Session ?? "", Number = Sequence, Subjects = subjects, Issuer = issuer },
        };
    }

    /// <summary>Returns the <see cref="Key"/>, with what its home needs to recognize a switch between a session and a key.</summary>
    public RequestKey? KeyAt(AggregateAddress home)
    {
        if (Key is null or { Number: > 1 })
            return Key;
        var aggregates = Steps.Where(static step => step.Step.Kind == StepKind.Command).Select(static step => step.Aggregate);
        return IdempotencyKey is var (owner, text)
            ? Key.WithSessionOf(text, home.Id) with { NeedsMark = !SessionCrossing.UsualOwners(text, home, aggregates).Contains(owner) }
            : Key with { KeyIds = SessionCrossing.KeyIdsOf(Key.Session, home, aggregates) };
    }

    /// <summary>Returns version 1.1.0's fingerprint: a positive hash of the steps' aggregates and kinds; zero without a session.</summary>
    public long Shape() => Session is null
        ? 0
        : (BinaryPrimitives.ReadInt64LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes(DescribeSteps()))) & long.MaxValue) | 1;

    /// <summary>
    /// Groups the steps by aggregate, in the order in which all transactions take their locks. The order never changes, because it does not
    /// depend on the shards. The last aggregate is the home.
    /// </summary>
    public List<(string Region, Participant Steps)> InLockOrder()
    {
        List<(string Region, Participant Steps)> parts =
        [
            .. Steps.GroupBy(static step => step.Aggregate, static step => step.Step)
                .OrderBy(static group => group.Key.Region, StringComparer.Ordinal)
                .ThenBy(static group => Slices.Of(group.Key.Id))
                .ThenBy(static group => group.Key.Id, StringComparer.Ordinal)
                .Select(static group => (group.Key.Region, new Participant(group.Key.Id, [.. group]))),
        ];
        return Metadata is null ? parts : parts.ConvertAll(part => (part.Region, part.Steps with { Metadata = Metadata }));
    }

    /// <summary>Returns the rejection of a request that exceeds a limit; null if it is valid.</summary>
    public TransactionResult? Validate() =>
        Steps.Count > MaxSteps
            ? TransactionResults.Rejected(
                SmrRejection.TooLarge, $"The transaction has {Steps.Count} steps, but the limit is {MaxSteps}. Split it into several.")
        : Steps.Select(static step => AggregateIdRules.Excess(step.Aggregate.Id)).OfType<string>().FirstOrDefault() is { } excess
            ? TransactionResults.Rejected(SmrRejection.TooLarge, excess)
        : Session is "" ? TransactionResults.Rejected(SmrRejection.InvalidSession, "The session name must not be empty.")
        : Identifiers.Problem(Session, "session name") is { } problem ? TransactionResults.Rejected(SmrRejection.InvalidSession, problem)
        : Session?.Length > MaxSessionLength
            ? TransactionResults.Rejected(
                SmrRejection.InvalidSession, $"The session's name has {Session.Length} characters, but the limit is {MaxSessionLength}.")
        : Session is not null && Sequence < 1
            ? TransactionResults.Rejected(
                SmrRejection.InvalidSession, $"A session's sequence number must be at least 1, but was {Sequence}.")
        : IdempotencyKey is var (_, text) && KeyText.Problem(text) is { } invalid
            ? TransactionResults.Rejected(SmrRejection.InvalidKey, invalid)
        : Metadata is not null && CallMetadata.ProblemOf(Metadata) is var (reason, detail) ? TransactionResults.Rejected(reason, detail)
        : null;

    private string DescribeSteps() => string.Concat(Steps.Select(static step => string.Create(
        CultureInfo.InvariantCulture, $"{(int)step.Step.Kind} {step.Aggregate.Region} {step.Aggregate.Id.Length} {step.Aggregate.Id}")));
}
