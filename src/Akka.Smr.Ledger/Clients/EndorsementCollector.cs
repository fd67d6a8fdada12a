using Akka.Event;
using Akka.Smr.Ledger.Contracts;
using Akka.Smr.Ledger.Protos;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Ledger.Verification.Transactions;
using Akka.Smr.Runtime.Randomness;
using Google.Protobuf;

namespace Akka.Smr.Ledger.Clients;

/// <summary>
/// Collects matching endorsements. It first asks only as many endorsers as the policy needs, and then all of them. Answers from different
/// states are retried on a later one. Thread-safe.
/// </summary>
internal sealed class EndorsementCollector(LedgerCalls calls)
{
    private static readonly TimeSpan FirstTimeout = TimeSpan.FromSeconds(1);

    private readonly RandomSource _random = RandomSource.For(calls.System, "ledger proposals");

    public async Task<EndorsedTransaction> Endorse(object transaction, SigningKey? client, CancellationToken cancellation)
    {
        // Both are written now, because the caller may change the object while the call waits for the head.
        var (nonce, envelope) = (NextNonce(), new Envelope());
        var (plain, stable) = (Propose(transaction, ContractFormat.Plain), Propose(transaction, ContractFormat.Stable));
        return Assemble(envelope, await Collect(RequestFor, cancellation).ConfigureAwait(false));

        EndorseRequest RequestFor(Head head)
        {
            var proposal = head.JsonFormat >= (int)ContractFormat.Stable ? stable : plain;
            if (proposal.Arguments.Length > SignedTransaction.MaxBytes)
                throw TooLarge(proposal.Arguments.Length);
            (proposal.Origin, proposal.Nonce, proposal.Client) = (head.Origin, nonce, client?.Name ?? "");
            envelope.Proposal = proposal.ToByteString();
            if (client is not null)
                envelope.ClientSignature = ByteString.CopyFrom(client.Sign(SignedTransaction.ProposalMessage(envelope.Proposal)));
            return new EndorseRequest { Envelope = envelope.ToByteString() };
        }
    }

    /// <summary>Reads a value that enough endorsers have.</summary>
    public async Task<ContractResult> Read(GetValue query, CancellationToken cancellation) =>
        (await Collect(_ => new EndorseRequest { Read = query }, cancellation).ConfigureAwait(false))[0].Result!;

    private async Task<List<Answer>> Collect(Func<Head, EndorseRequest> requestFor, CancellationToken cancellation)
    {
        for (var (attempt, deadline) = (0, calls.Deadline); ; attempt++)
        {
            // The index makes each endorser see all transactions that were completed before this call.
            var (head, index) = await calls.WaitForOrigin(deadline, cancellation).ConfigureAwait(false);
            var policy = (await calls.PoliciesOf(head, index, cancellation).ConfigureAwait(false)).Latest;
            var request = new EndorseRequest(requestFor(head)) { AtLeast = index };
            var answers = await Ask(head, policy, request, isFirst: attempt == 0, cancellation).ConfigureAwait(false);
            cancellation.ThrowIfCancellationRequested();
            if (Matching(answers, policy) is { } matching)
            {
                WarnOfOtherValues(answers, matching[0], request.Read);
                return matching;
            }

            if (attempt == 0)
                continue;
            if (FindDisagreement(answers, policy) is { } disagreement)
                throw new SmrCommandFailedException(disagreement, 0);
            if (calls.Clock.Now >= deadline)
                throw new SmrRejectedException(SmrRejection.Unavailable, DescribeShortfall(answers, policy));
            await calls.Clock.Delay(LedgerCalls.RetryDelay, cancellation).ConfigureAwait(false);
        }
    }

    private static Proposal Propose(object transaction, ContractFormat format) => new()
    {
        Type = format == ContractFormat.Plain ? transaction.GetType().Name : ContractJson.StoredNamesOf(transaction.GetType()).First(),
        Arguments = ContractJson.Write(transaction, format),
        JsonFormat = (int)format,
    };

    private static List<Answer>? Matching(List<Answer> answers, LedgerPolicy policy) => answers
        .Where(static answer => answer.Result is not null).GroupBy(static answer => (answer.Result!.Execution, answer.Result.Refusal))
        .Select(static same => same.DistinctBy(static answer => answer.Key).ToList())
        .FirstOrDefault(same => same.Count >= policy.EndorsementQuorum);

    private static EndorsedTransaction Assemble(Envelope envelope, List<Answer> matching)
    {
        if (matching[0].Execution is null)
            throw new SmrCommandFailedException(matching[0].Result!.Refusal, 0);
        envelope.Execution = matching[0].Result!.Execution;
        envelope.Endorsements.Add(matching.Select(static one => new Endorsement { Endorser = one.Key, Signature = one.Reply.Signature }));
        return envelope.CalculateSize() is var size && size <= SignedTransaction.MaxBytes
            ? new EndorsedTransaction(envelope.ToByteArray())
            : throw TooLarge(size);
    }

    private static SmrRejectedException TooLarge(int size) => new(
        SmrRejection.TooLarge, $"The transaction has {size} bytes, and the limit is {SignedTransaction.MaxBytes}. Split it.");

    /// <summary>Describes answers that differ although one contract has read the same; null if a retry may help.</summary>
    private static string? FindDisagreement(List<Answer> answers, LedgerPolicy policy)
    {
        var given = answers.Where(static answer => answer.Result is not null).DistinctBy(static answer => answer.Key).ToList();
        var versions = given.Select(static one => one.Execution).OfType<Execution>().DistinctBy(static e => (e.Contract, e.PolicyVersion));
        return given.Count >= policy.EndorsementQuorum && versions.Count() <= 1
            && (given.TrueForAll(answer => answer.Result!.StateVersion == given[0].Result!.StateVersion)
                || given.TrueForAll(answer => answer.Execution?.Reads.Equals(given[0].Execution?.Reads) == true))
            ? $"The endorsements of {string.Join(", ", given.Select(static answer => answer.Key).Order(StringComparer.Ordinal))} differ "
                + "for the same state, so nothing was submitted. A member's state was altered, or the contract differs between "
                + "members or is not deterministic. Pass times and random values in the transaction."
            : null;
    }

    private static string DescribeShortfall(List<Answer> answers, LedgerPolicy policy) =>
        $"The call needs {policy.EndorsementQuorum} matching endorsements, and nothing was submitted. " + string.Join(
            ' ', policy.Endorsers.Select(key => $"{key.Name}: " + answers.Find(answer => answer.Key == key.Name) switch
            {
                null => "No running member has this key.",
                { Result: null } answer => answer.Reply.Failure,
                { Execution: null } answer => answer.Result.Refusal,
                { Execution.Contract: "" } answer => $"It read the state after entry {answer.Result!.StateVersion}.",
                var answer => $"It ran {answer.Execution.Contract} on the state after entry {answer.Result.StateVersion}.",
            }));

    private void WarnOfOtherValues(List<Answer> answers, Answer agreed, GetValue? read)
    {
        foreach (var answer in read is null ? [] : answers)
        {
            if (answer.Result?.StateVersion == agreed.Result!.StateVersion && !answer.Result.Equals(agreed.Result))
            {
                calls.System.Log.Warning(
                    "The endorser {0} of the ledger \"{1}\" has an altered value. Keep its data as evidence, and replace the member.",
                    answer.Key, calls.Transport.Group);
            }
        }
    }

    private ByteString NextNonce()
    {
        lock (_random)
            return ByteString.CopyFrom(_random.NextGuid().ToByteArray());
    }

    private async Task<List<Answer>> Ask(Head head, LedgerPolicy policy, EndorseRequest request, bool isFirst, CancellationToken token)
    {
        using var timeout = calls.Clock.Timeout(isFirst ? FirstTimeout : calls.Transport.RequestTimeout, token);

        // The members that have voted last are the likeliest to be running. Reads cause no votes, and therefore ask all.
        var pending = head.Votes.Where(static vote => !vote.Root.IsEmpty).OrderByDescending(static vote => vote.Round)
            .Join(policy.Endorsers, static vote => vote.Key, static key => key.Name, static (vote, key) => (vote.Address, Key: key))
            .Take(isFirst && request.Read is null ? policy.EndorsementQuorum : int.MaxValue)
            .Select(endorser => AskOne(endorser.Address, endorser.Key, request, timeout.Token)).ToList();
        List<Answer> answers = [];
        while (pending.Count > 0 && Matching(answers, policy) is null)
        {
            var answered = await Task.WhenAny(pending).ConfigureAwait(false);
            pending.Remove(answered);
            answers.Add(await answered.ConfigureAwait(false));
        }

        await calls.Clock.Cancel(timeout).ConfigureAwait(false);
        return answers;
    }

    private async Task<Answer> AskOne(string address, VerifyingKey key, EndorseRequest request, CancellationToken cancellation)
    {
        try
        {
            var own = new EndorseRequest(request) { Key = key.Name };
            var reply = (EndorseReply)await calls.Transport.AskMember(address, own, cancellation).ConfigureAwait(false);
            if (reply.Result is not { Execution: { IsEmpty: false } execution })
                return new Answer(key.Name, reply, null);
            return key.Verify(SignedTransaction.EndorsementMessage(execution), reply.Signature.Span)
                ? new Answer(key.Name, reply, Execution.Parser.ParseFrom(execution))
                : Failed("Its signature is invalid.");
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            return Failed(failure is OperationCanceledException ? $"{address} does not answer." : failure.Message);
        }

        Answer Failed(string reason) => new(key.Name, new EndorseReply { Failure = reason }, null);
    }

    private sealed record Answer(string Key, EndorseReply Reply, Execution? Execution)
    {
        public ContractResult? Result => Reply.Result;
    }
}
