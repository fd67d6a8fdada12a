using Akka.Smr.Ledger.Clients;
using Akka.Smr.Ledger.Protos;
using Akka.Smr.Ledger.Store;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Ledger.Verification.Formats;

namespace Akka.Smr.Ledger.Witnessing;

/// <summary>
/// A member's part in cosigning. It submits a signed round to the witnesses. It also submits the last checkpoint now and then, which finds
/// an outage or a rollback while the ledger is idle, and tries the witnesses of the next policy.
/// </summary>
internal sealed class CosignatureCollector(LedgerCalls calls, LedgerSettings settings)
{
    private readonly WitnessProtocol _protocol = new(calls.Clock, settings.WitnessHttp);
    private (string Origin, long Version) _subject;
    private List<WitnessLink> _links = [];

    /// <summary>The problems of all witnesses; null if there are none.</summary>
    public string? Problem =>
        string.Join(' ', _links.Select(static link => link.Problem).OfType<string>()) is { Length: > 0 } text ? text : null;

    /// <summary>Returns true if enough of a policy's witnesses cosign for this member.</summary>
    public bool CanSatisfy(LedgerPolicy policy) => _links.Count(link => link.IsWorking && Lists(policy, link)) >= policy.WitnessQuorum;

    /// <summary>Forgets the witnesses and their problems, because this member does not sign.</summary>
    public void Stop() => (_subject, _links) = (default, []);

    /// <summary>Starts the calls that are due, without waiting for them.</summary>
    /// <param name="head">A head with a round.</param>
    /// <param name="index">The head's log index.</param>
    /// <param name="policy">The policy for checkpoints.</param>
    /// <param name="hasTurn">True if this member should submit the round.</param>
    public async Task Step(Head head, long index, LedgerPolicy policy, bool hasTurn)
    {
        if (_subject != (head.Origin, policy.Version))
            (_subject, _links) = ((head.Origin, policy.Version), head.Origin.Length > 0 ? LinksFor(policy) : []);
        var (round, due) = (head.Round, _links.FindAll(link => link.IsDue(hasTurn ? RoundFor(link) : 0)));
        if (due.Count == 0)
            return;
        var query = new GetCheckpoint { OriginId = LedgerPaths.IdOf(head.Origin) };
        var (published, at) = await calls.Query<Published>(query, index, CancellationToken.None).ConfigureAwait(false);
        if (round.SignedAt == 0 && published is null)
            return;

        // Witnesses limit the size of a request, and need no post-quantum signatures.
        var checkpoint = (round.SignedAt > 0 ? SigningRounds.CheckpointOf(head) : LedgerCheckpoint.Parse(published!.Note))
            .WithOnly(policy.Signers.Select(static key => key.Classical));

        // Just after a rotation, the last checkpoint has only retired keys.
        if (policy.Signers.Any(key => checkpoint.SignatureOf(key.Classical) is not null))
            due.ForEach(link => link.Start(new Submission(checkpoint, at, published?.Size ?? 0, RoundFor(link))));

        long RoundFor(WitnessLink link) =>
            head.Round.SignedAt > 0 && Lists(policy, link) && head.Round.Cosignatures.All(given => given.Key != link.Witness.Name)
                ? head.Round.Number
                : 0;
    }

    private static bool Lists(LedgerPolicy policy, WitnessLink link) => policy.Witnesses.Any(one => IsSame(one, link.Witness));

    private static bool IsSame(LedgerWitness one, LedgerWitness other) =>
        one.Name == other.Name && one.Key.Material.AsSpan().SequenceEqual(other.Key.Material);

    // The member's own file has the URL, unless it is outdated. A witness that has moved could not cosign a change of the policy.
    private List<WitnessLink> LinksFor(LedgerPolicy policy)
    {
        var own = settings.Policy.Version - policy.Version is 0 or 1 ? settings.Policy.Witnesses : [];
        var others = policy.Witnesses.Where(witness => !own.Any(one => IsSame(one, witness)));
        return [.. own.Concat(others).Select(witness => new WitnessLink(calls, _protocol, witness))];
    }
}
