using Akka.Smr.Byzantine.Chain;
using Akka.Smr.Byzantine.Consensus;
using Akka.Smr.Ledger.Verification;
using Google.Protobuf;

namespace Akka.Smr.Byzantine.Validators;

/// <summary>
/// Compares the replica's results with a quorum's. Until they are equal, the replica holds back its answers, events and snapshots. The next
/// block has the quorum's digest, but an idle group makes none, so validators also send each other their last digest.
/// </summary>
internal sealed class ResultCheck(ValidatorContext context)
{
    private const string Remedy =
        "Deploy the build with which the group has run, delete \"replica\" in its data folder, and start it again. A changed handler "
        + "needs a new version of the state machine.";

    private readonly Dictionary<VerifyingKey, Wire.BlockResults> _reports = [];
    private Action? _confirm;

    /// <summary>The validators that report other results for the same block.</summary>
    public IEnumerable<VerifyingKey> Dissenters => Comparable.Where(key => _reports[key].Digest != Own!.Digest || HasOtherState(key));

    private Wire.BlockResults? Own => _reports.GetValueOrDefault(context.Key.PublicKey);

    private IEnumerable<VerifyingKey> Comparable =>
        context.Membership.Validators.Where(key => _reports.TryGetValue(key, out var report) && report.Height == Own?.Height);

    /// <summary>Takes the replica's results after a block, and the action that releases them.</summary>
    public void OnApplied(Wire.BlockResults own, Action confirm)
    {
        (_reports[context.Key.PublicKey], _confirm) = (own, confirm);
        if (context.Results.Last is { } stored)
        {
            OnAgreed(stored.Height, stored.Digest, stored.State);
            if (StateSums.Differ(own.State, stored.State))
                throw OtherState();
        }

        Announce();
        Tally();
    }

    /// <summary>
    /// Takes a quorum's digest after a block. Throws if the replica has another. Another state only holds the results back, because a
    /// faulty proposer can forge the sums of members that the voters' build lacks.
    /// </summary>
    public void OnAgreed(long height, ByteString digest, Wire.StateHash? state = null)
    {
        if (Own?.Height != height)
            return;
        if (Own.Digest != digest)
            throw new InvalidOperationException($"Its results up to block {height} differ from the quorum's. {Remedy}");
        if (_confirm is null || StateSums.Differ(Own.State, state))
            return;
        _confirm();
        _confirm = null;
        if (height >= context.Blocks.Head.Height - 1 && height > (context.Results.Last?.Height ?? -1))
            context.Results.Save(Own);
    }

    public void OnReport(VerifyingKey peer, Wire.BlockResults report)
    {
        _reports[peer] = report;
        Tally();
    }

    public void Announce()
    {
        if (Own?.Height == context.Blocks.Head.Height)
            context.Broadcast(new Wire.Frame { Results = Own });
    }

    // With f + 1, both halves of a group with two builds would serve their own results.
    private void Tally()
    {
        var quorum = Quorums.Of(context.Membership.Validators.Count);
        if (_confirm is not null && Own!.Height == context.Blocks.Head.Height
            && Comparable.CountBy(key => _reports[key].Digest).FirstOrDefault(same => same.Value >= quorum).Key is { } digest
            && (digest != Own.Digest || Comparable.Except(Dissenters).Count() >= quorum))
            OnAgreed(Own.Height, digest);
        if (context.Membership.Validators.Count(HasOtherState) >= quorum)
            throw OtherState();
    }

    private bool HasOtherState(VerifyingKey key) => StateSums.Differ(Own?.State, _reports.GetValueOrDefault(key)?.State);

    private InvalidOperationException OtherState() => new(
        $"Its state after block {Own!.State.Height} differs from the quorum's. {Remedy} If equal states can give different snapshots, "
        + "declare a Digest.");
}
