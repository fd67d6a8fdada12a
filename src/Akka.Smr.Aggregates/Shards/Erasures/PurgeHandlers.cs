using Akka.Actor;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards.Erasures;

/// <summary>Handles a purge's requests to a shard.</summary>
internal sealed class PurgeHandlers(ShardContext shard, ActorSystem system)
{
    private const int ChunksPerPage = 32;

    private StateMachineApi Api => shard.Api;

    public void Declare()
    {
        Api.Declare(new Handler<ListErasures>(List, isQuery: true));
        Api.Declare(new Handler<ListChunks>(List, isQuery: true));
        Api.Declare(new Handler<CountOrphanedEffects>(query => ShardPurge.CountOrphanedEffects(query, Api, shard.Store), isQuery: true));
        shard.DeclareCommand<CloseChunk>(close =>
        {
            Api.CloseChunk(close.UpTo);
            return true;
        });
        shard.DeclareCommand<EraseEvents>(erase => Api.EraseEvents([.. erase.Chunks.Select(static chunk => chunk.ToChunk())]));
        shard.DeclareCommand<PurgeFeed>(purge => Api.PurgeFeed(purge.UpTo));
        shard.DeclareCommand<PurgeReplies>(purge => ShardPurge.RedactReplies(purge, Api, shard.Store.Keys));
        shard.DeclareCommand<ForgetErasures>(
            forget => forget.LastFork == Api.LastForkIndex && shard.Store.Erasures.Forget(forget, Api.LastEvent));
        shard.DeclareCommand<ErasuresRepeated>(_ => EndRepetition());
        Api.DeclareSuccession(RecordRestoredSlices);
    }

    private ErasurePage List(ListErasures query) => shard.Store.Erasures.List(query) with
    {
        IsSupported = Api.Has(Feature.Erasure),
        UnlistedUpTo = shard.Store.Erasures.UnlistedUpTo ?? Api.LastEvent,
        HasBackupDirectory = shard.Options.HasBackupDirectory,
        MemberStartedAt = shard.Options.StartedAt(system),
        Restored = shard.Handovers.Ownership.Restored,
        RestoredAt = RestoredAt(),
        LastFork = Api.LastForkIndex,
    };

    /// <summary>Either stored value may be too late: the index after two forks in a row, and the stamp after a recovery.</summary>
    private long RestoredAt()
    {
        if (Api.LastRestoreIndex == 0)
            return 0;
        var byIndex = DateTime.UnixEpoch.Ticks + (Api.LastRestoreIndex * TimeSpan.TicksPerMicrosecond);
        return shard.Handovers.Past.Clock.ForkedAt is > 0 and var forkedAt ? Math.Min(forkedAt, byIndex) : byIndex;
    }

    private ChunkPage List(ListChunks query)
    {
        var feed = Api.FeedState;
        List<ChunkForm> chunks = [];
        var chunk = feed.ChunkOf(Math.Max(feed.NextAfter(query.After), feed.First));
        for (; chunk is { } next && chunks.Count < ChunksPerPage; chunk = feed.ChunkAt(next.Number + 1))
            chunks.Add(ChunkForm.Of(next));
        if (feed.Subscriptions.IsEmpty)
            return new ChunkPage(chunks, feed.Last, Slowest: null, long.MaxValue);

        // Events that are trimmed have no reader.
        var (slowest, passed) = feed.Subscriptions.MinBy(static subscription => subscription.Value);
        return new ChunkPage(chunks, feed.Last, slowest, feed.StartsAfterGap ? passed : Math.Max(passed, feed.First - 1));
    }

    /// <summary>Runs before the fork raises the shard's stamp.</summary>
    private void RecordRestoredSlices(Succession succession)
    {
        if (succession.IsRecovery)
            return;
        var handovers = shard.Handovers;
        var slices = new byte[Slices.Count / 8];
        foreach (var slice in Enumerable.Range(0, Slices.Count).Where(handovers.Serves).Concat(Outgoing(handovers.Ownership)))
            slices[slice / 8] |= (byte)(1 << (slice % 8));
        handovers.Ownership = handovers.Ownership with { Restored = new RestoredSlices(handovers.Past.Clock.Applied, slices) };

        static IEnumerable<int> Outgoing(SliceOwnership ownership) => ownership.OutgoingBatch?.Slices.Keys ?? [];
    }

    private bool EndRepetition()
    {
        Api.InvalidateDecisions();
        if (shard.Handovers.Ownership.Restored is not null)
            shard.Handovers.Ownership = shard.Handovers.Ownership with { Restored = null };
        return true;
    }
}
