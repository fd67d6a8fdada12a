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
    private readonly Dictionary<VerifyingKey, Wire.BlockResults> _reports = [];
    private Action? _confirm;

    /// <summary>The validators that report other results for the same block.</summary>
    public IEnumerable<VerifyingKey> Dissenters => Comparable.Where(key => _reports[key].Digest != Own!.Digest);

    private Wire.BlockResults? Own => _reports.GetValueOrDefault(context.Key.PublicKey);

    private IEnumerable<VerifyingKey> Comparable =>
        context.Membership.Validators.Where(key => _reports.TryGetValue(key, out var report) && report.Height == Own?.Height);

    /// <summary>Takes the replica's digest after a block, and the action that releases its results.</summary>
    public void OnApplied(long height, ByteString digest, Action confirm)
    {
        (_reports[context.Key.PublicKey], _confirm) = (new Wire.BlockResults { Height = height, Digest = digest }, confirm);
        if (context.Results.Last is { } stored)
            OnAgreed(stored.Height, stored.Digest);
        Announce();
        Tally();
    }

    /// <summary>Takes a quorum's digest after a block. Throws if the replica has another.</summary>
    public void OnAgreed(long height, ByteString digest)
    {
        if (Own?.Height != height)
            return;
        if (Own.Digest != digest)
        {
            throw new InvalidOperationException(
                $"Its results up to block {height} differ from the quorum's. Deploy the build with which the group has run, delete "
                + "\"replica\" in its data folder, and start it again. A changed handler needs a new version of the state machine.");
        }

        _confirm?.Invoke();
        _confirm = null;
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
        if (_confirm is null || Own!.Height != context.Blocks.Head.Height
            || Comparable.CountBy(key => _reports[key].Digest).FirstOrDefault(same => same.Value >= quorum).Key is not { } digest)
            return;
        OnAgreed(Own.Height, digest);
        context.Results.Save(Own);
    }
}
