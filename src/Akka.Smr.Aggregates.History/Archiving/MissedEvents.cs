using Akka.Smr.Persistence.Clients;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Aggregates.History.Archiving;

/// <summary>Knows whether a region has trimmed events before its history had them. A call that fails throws. Thread-safe.</summary>
/// <remarks>
/// The journal keeps that as the positions of a second source, which has no events. So a journal of any version can store it.
/// </remarks>
internal sealed class MissedEvents(RegionArchive archive)
{
    private string Source => $"{archive.Settings.Name}|missed";

    /// <summary>Records the events that no feed has any more. Call it before the history's positions skip them.</summary>
    public async Task Record(CancellationToken cancellation)
    {
        if (await TrimmedPositions(cancellation).ConfigureAwait(false) is not [_, ..] trimmed)
            return;

        // It has no effect if there is a record already.
        await archive.Journal.Execute(new ArchiveRow().Append(Source, trimmed, [])).WaitAsync(cancellation).ConfigureAwait(false);
    }

    /// <summary>Returns true if the history lacks trimmed events, or will lack them once it begins.</summary>
    public async Task<bool> Exist(CancellationToken cancellation)
    {
        var positions = (await archive.State(cancellation).ConfigureAwait(false)).Positions;
        var willMiss = positions.Count == 0 && (await TrimmedPositions(cancellation).ConfigureAwait(false)).Count > 0;
        var record = await archive.Journal.Query<ArchiveRow>(new GetArchive { Source = Source }, 0, cancellation).ConfigureAwait(false);
        if (willMiss || record.Value.Revision > 0)
            return true;

        // Versions up to 1.3.0 have recorded nothing. But every archived event has an offset, and a feed has no gap until it is forked.
        var passed = positions.Where(static one => one.Offset < RestoreIndexGap.StartIndexAfter(0)).Sum(static one => one.Offset);
        return (await new EventReader(archive.Journal).Head(cancellation).ConfigureAwait(false)).Value.LastOffset < passed;
    }

    /// <summary>Returns the last trimmed event of each feed in which the history has not reached that event.</summary>
    private async Task<List<ArchivePosition>> TrimmedPositions(CancellationToken cancellation)
    {
        var shards = await archive.Shards(cancellation).ConfigureAwait(false);
        var probes = await Task.WhenAll(shards.Values.Select(shard => shard.ProbeFeed(cancellationToken: cancellation)))
            .ConfigureAwait(false);

        // A shard may trim what an archiver stores meanwhile, so the journal must be read last.
        var state = await archive.State(cancellation).ConfigureAwait(false);
        var trimmed = new List<ArchivePosition>();
        foreach (var ((number, shard), probe) in shards.Zip(probes))
        {
            // An empty feed also begins after the numbers that a fork has skipped, and those had no events.
            var stored = state.PositionIn(number).Offset;
            if (probe.First - 1 > stored && await shard.NearestPosition(stored, 0, cancellation).ConfigureAwait(false) > stored)
                trimmed.Add(new ArchivePosition { Feed = number, Offset = probe.First - 1 });
        }

        return trimmed;
    }
}
