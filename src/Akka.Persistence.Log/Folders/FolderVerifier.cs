using Akka.Persistence.Log.Events;
using Akka.Persistence.Log.Segments;
using Akka.Persistence.Log.Storage;

namespace Akka.Persistence.Log.Folders;

/// <summary>One pass over an open folder: first its segment journal, if any, and then its snapshots. Steps must not overlap.</summary>
internal sealed class FolderVerifier(LogFolder folder)
{
    private readonly Func<int, Task<VerifiedStep>> _snapshots = folder.Snapshots.StartVerification();
    private SegmentVerifier? _segments = folder.HasSegments ? new() : null;

    /// <summary>Reads whole batches or snapshot files until it has read this many bytes.</summary>
    public async Task<VerifiedStep> Step(int maxBytes)
    {
        if (_segments is not { } segments)
        {
            var snapshots = await _snapshots(maxBytes).ConfigureAwait(false);
            return snapshots with { Progress = (1 + snapshots.Progress) / 2 };
        }

        await folder.Events.Inspect(store => segments.Begin(Journal(store), maxBytes)).Unwrap().ConfigureAwait(false);
        var step = await folder.Events.Inspect(store => segments.Finish(Journal(store))).ConfigureAwait(false);
        if (step.IsComplete)
            _segments = null;
        return step with { Progress = step.Progress / 2 };
    }

    private static SegmentJournal Journal(IJournalStore store) => (SegmentJournal)store;
}
