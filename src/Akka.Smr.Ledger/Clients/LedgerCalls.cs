using Akka.Actor;
using Akka.Smr.Ledger.Protos;
using Akka.Smr.Ledger.Store;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Retries;
using Akka.Smr.Runtime.Timers;
using Google.Protobuf;

namespace Akka.Smr.Ledger.Clients;

/// <summary>The parsed reply to <see cref="GetPolicies"/>.</summary>
internal sealed record KnownPolicies(ByteString Hash, LedgerPolicy Signing, LedgerPolicy Latest);

/// <summary>Sends requests to a ledger's group, and throws unless they succeed. Thread-safe.</summary>
internal sealed class LedgerCalls(ActorSystem system, ILedgerTransport transport)
{
    /// <summary>The bound of a query that must not be ordered, even by validators that have no block yet.</summary>
    public const long Unordered = -1;

    public static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    private KnownPolicies? _policies;

    public ActorSystem System => system;

    public ILedgerTransport Transport => transport;

    public ulong Process { get; } = LedgerProcess.Of(system).Id;

    public TaskClock Clock => new(system);

    /// <summary>The end of a wait for the members that begins now. It leaves time for the start of a new origin.</summary>
    public TimeSpan Deadline => Clock.Now + transport.RequestTimeout + TimeSpan.FromSeconds(6);

    public Task BeforeRetry(CancellationToken cancellation) => Clock.Delay(RetryDelay, cancellation);

    public async Task<(object Reply, long Index)> Execute(IMessage command, CancellationToken cancellation)
    {
        var deadline = Deadline;
        while (true)
        {
            var result = await transport.Execute(command, cancellation).ConfigureAwait(false);
            if (result.ValueOrThrow() is not NoOrigin)
                return (result.Value!, result.Index);
            await WaitForOrigin(deadline, cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>Runs a query. The reply is null if it is <see cref="Missing"/>.</summary>
    public async Task<(T? Reply, long Index)> Query<T>(IMessage query, long? atLeast, CancellationToken cancellation)
        where T : class
    {
        var result = await transport.Query(query, atLeast, cancellation).ConfigureAwait(false);
        cancellation.ThrowIfCancellationRequested();
        return (result.ValueOrThrow() is Missing ? null : (T)result.Value!, result.Index);
    }

    public async Task<(Head Head, long Index)> Head(long? atLeast, CancellationToken cancellation)
    {
        var (head, index) = await Query<Head>(new GetHead(), atLeast, cancellation).ConfigureAwait(false);
        return (head!, index);
    }

    /// <summary>Returns the policies of a head that has a round, or later ones.</summary>
    public async ValueTask<KnownPolicies> PoliciesOf(Head head, long index, CancellationToken cancellation)
    {
        if (_policies is { } known && known.Hash == head.PoliciesHash)
            return known;
        var (texts, _) = await Query<Policies>(new GetPolicies(), index, cancellation).ConfigureAwait(false);
        return _policies = new KnownPolicies(texts!.Hash, LedgerPolicy.Parse(texts.Signing), LedgerPolicy.Parse(texts.Latest));
    }

    /// <summary>Returns the current head once it has an origin.</summary>
    public async Task<(Head Head, long Index)> WaitForOrigin(TimeSpan deadline, CancellationToken cancellation)
    {
        while (true)
        {
            var (head, index) = await Head(null, cancellation).ConfigureAwait(false);
            if (head.Origin.Length > 0)
                return (head, index);
            if (Clock.Now >= deadline)
                throw new SmrRejectedException(SmrRejection.Unavailable, await DescribeWait(head, index).ConfigureAwait(false));
            await BeforeRetry(cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>Explains why a round has no checkpoint.</summary>
    public async Task<string> DescribeWait(Head head, long index)
    {
        if (head.Round is not { } round)
            return $"The ledger \"{transport.Group}\" has no policy yet. Start a majority of its members with the same policy."
                + (head.AllowsWitnesses ? "" : " A policy with witnesses also waits for the feature level; see the members' warnings.");
        var policy = (await PoliciesOf(head, index, CancellationToken.None).ConfigureAwait(false)).Signing;
        if (round.SignedAt > 0)
        {
            var missing = policy.Witnesses.Select(static one => one.Name).Except(round.Cosignatures.Select(static one => one.Key));
            return $"The ledger \"{transport.Group}\" needs {policy.WitnessQuorum} witnesses to cosign under the origin {head.Origin}, but "
                + $"lacks the cosignatures of {string.Join(", ", missing)}. The members' warnings have the reasons.";
        }

        var states = policy.Signers.Select(key => head.Votes.LastOrDefault(one => one.Key == key.Name && one.Round == round.Number) switch
        {
            null => $"{key.Name} is silent",
            { Root.IsEmpty: true } => $"{key.Name} refuses",
            var vote => $"{key.Name} has the root {vote.Root.ToBase64()[..8]}",
        });
        return $"The ledger \"{transport.Group}\" needs {policy.Quorum} keys to sign one root, but {string.Join(", ", states)}. "
            + "Start the members that have these keys, and see their warnings.";
    }
}
