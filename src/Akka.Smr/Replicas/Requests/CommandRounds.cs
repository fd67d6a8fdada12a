using Akka.Smr.Raft;

namespace Akka.Smr.Replicas.Requests;

/// <summary>
/// Makes the leader admit commands in rounds. While earlier commands are being decided or are uncommitted, new ones wait, and then share
/// one record and one append. The core would hold that append until the same acknowledgement, and the same limits apply: nothing waits if
/// it fills an append, for a distant quorum, or beyond <c>max-append-hold</c> after the start of the previous round.
/// </summary>
/// <param name="incarnation">The replica.</param>
/// <param name="decisions">The commands that are being decided.</param>
/// <param name="retry">Proposes what has waited. The caller must also do that after each input that may commit.</param>
internal sealed class CommandRounds(IReplicaIncarnation incarnation, DecisionProposer decisions, Action retry)
{
    private readonly ReplicaContext _host = incarnation.Host;
    private TimeSpan _deadline;

    private ReplicaTimer DeadlineTimer => field ??= new(incarnation, retry);

    // Slow handlers limit the rate, so they must not be idle during a commit.
    private bool IsRoundOpen => !decisions.HasSlowHandlers && (decisions.IsDeciding || incarnation.Core.ExpectsPromptCommit);

    /// <summary>Starts a round with these proposals. Returns false if they must wait.</summary>
    public bool TryStart(List<Proposal> proposals)
    {
        var (options, now) = (_host.Settings.Raft, _host.Clock);
        if (now >= _deadline || !IsRoundOpen || FillsAppend(proposals, options))
        {
            _deadline = now + options.MaxAppendHold;
            return true;
        }

        // Most rounds end long before their deadline. So the timer of an earlier round is kept, and is started again when it fires.
        if (!DeadlineTimer.IsActive)
            DeadlineTimer.Start(_deadline - now);
        return false;
    }

    private static bool FillsAppend(List<Proposal> proposals, RaftOptions options) =>
        proposals.Count >= options.MaxAppendEntries
        || proposals.Sum(static proposal => (long)proposal.Payload.Length) >= options.MaxAppendBytes;
}
