using Akka.Smr.Protocol.Messages;
using Akka.Smr.StateMachines.Decisions;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.StateMachines;

/// <summary>Reports results to the replica, and stops when one contradicts the log.</summary>
internal sealed partial class MachineHost
{
    private const string DivergedReason = "The state has diverged from the results in the log.";

    private EntriesApplied WithResults(EntriesApplied applied) => applied with
    {
        Confirmed = _entries.Results.ConfirmedUpTo(applied.UpTo),
        Hashes = _entries.Results.TakeHashes(),
        ZeroMembers = _entries.Results.TakeZeroMembers(),
        IsSnapshotOutdated = !applied.IsRestored && TakeOutdatedSnapshot(),
        ExpectsReceipts = _entries.Results.ExpectsReceipts,
        HasStrictEntries = _entries.HasStrictEntries,
        IsAccepting = _entries.Results.PendingAcceptance is not null,
        IdempotencyKeys = _entries.Keys.Count,
    };

    private void Diverge(ResultMismatchException mismatch)
    {
        _mode = new MachineMode.Diverged();
        _interrupted = null;
        _versions.Rows?.Release();
        StopPipeline();
        _replica.Tell(new MachineFailed(mismatch.Index ?? _entries.Position.At.Index.Next, mismatch), _self);
        AbandonTaking(DivergedReason);
        while (_waiting.TryDequeue(out var message))
            RefuseAsDiverged(message);
    }

    /// <summary>Refuses a message that needs the state. Returns false for any other message.</summary>
    private bool RefuseAsDiverged(object message)
    {
        switch (message)
        {
            case RunQueries request:
                var outcomes = new Outcome[request.Queries.Length];
                Array.Fill(outcomes, new Outcome(ReplyKind.Refused, _entries.Position.At, default));
                _replica.Tell(new QueriesRun(request.Queries, outcomes), _self);
                return true;
            case TakeSnapshot take:
                Abandon(take.Store, take.Snapshot.Id, DivergedReason);
                return true;
            case ComputeDigest digest:
                digest.ReplyTo.Tell(new AdministrationDone(false, false, DivergedReason, null), _self);
                return true;
            case TryUpgrade:
                _replica.Tell(new UpgradeTried(_entries.Position.At.Index, $"The upgrade cannot be tried. {DivergedReason}"), _self);
                return true;
            default:
                return message is ApplyEntries or DescribeScheduledWork or IPipelineMessage;
        }
    }
}
