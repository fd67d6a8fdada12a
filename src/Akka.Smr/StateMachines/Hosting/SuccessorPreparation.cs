using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.StateMachines.Hosting;

/// <summary>Prepares the state with which a group is founded after a recovery or a restore.</summary>
internal sealed class SuccessorPreparation(MachineContext context, TableCheckpoints tables)
{
    private readonly EntryRunner _entries = context.Entries;

    public void Run(PrepareSuccessor request)
    {
        if (context.Mode is not MachineMode.Running)
            throw new InvalidOperationException("The log ends before the restore from a backup was complete. Restore the backup again.");
        var (succession, work) = (request.Succession, _entries.ScheduledWork);
        _entries.Forks = ForksAfter(request);
        succession.ForkIndex = _entries.Forks.LastForkIndex;
        succession.SuspendsScheduledWork |= work.HasPendingWork;
        context.Versions.CurrentOrNull?.Definition.OnSuccession?.Invoke(succession);
        context.Versions.Rows?.Accept();
        work.SetSuspended(succession.SuspendsScheduledWork);
        var feed = request.ErasedChunks.Aggregate(work.Feed.State, static (state, chunk) => state.WithErased(chunk));
        work.Feed.Load(feed.ContinueAfterRestore(request.IsAvailable, succession.UtcMicroseconds, out var closed));
        if (request.Configuration.Sessions is { } agreed)
            _entries.Sessions.Adopt(agreed);
        _entries.SkipTo(request.At);
        tables.FoundsGroup = true;

        // The receipts for the last commands may be lost with the earlier group. The snapshot makes their results final.
        _entries.Results.Reset(expectsReceipts: false);
        context.Report(new SuccessorPrepared(closed));
    }

    private ForkHistory ForksAfter(PrepareSuccessor request)
    {
        var (before, last) = (_entries.Forks, _entries.Position.At);
        var gap = new RestoreIndexGap(last.Index.Value, request.At.Index.Value - 1) { AfterTerm = last.Term.Value };

        // A successor that is replaced before it has run a command has nothing to add to the position that it had recovered.
        var isIdle = before.Forks.Count > 0 && request.UnchangedSince?.Value == before.LastGap.UpTo + 1;
        return before.Add(
            new Fork(_entries.Group, gap) { IsAfterIdleGroup = isIdle, Kept = KeptUpTo(last, request) },
            [.. _entries.ScheduledWork.Effects.Select(static effect => effect.Id.Index)]);
    }

    private KeptLog? KeptUpTo(EntryId last, PrepareSuccessor request)
    {
        if (request.Survivor is not { } log || !_entries.Level.Has(Feature.ComparableForks))
            return null;
        var kept = log with
        {
            Terms = LogTerms.EndingAt(log.Terms, last),
            Committed = Math.Min(log.Committed, last.Index.Value),
            HasLostEvents = !_entries.ScheduledWork.Feed.State.Closed.All(request.IsAvailable),
        };
        return kept.WithNewestTerms(LogLineage.MaxTerms);
    }
}
