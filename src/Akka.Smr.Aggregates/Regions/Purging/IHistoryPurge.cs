namespace Akka.Smr.Aggregates.Regions.Purging;

/// <summary>The part of one purge that concerns a region's history.</summary>
internal interface IHistoryPurge
{
    /// <summary>The group of the history's journal.</summary>
    SmrClient Group { get; }

    /// <summary>Waits until the history has all erasures that the shards have now. Returns the subjects of all that it has.</summary>
    Task<List<ulong>> CatchUp(Dictionary<int, SmrClient> shards);

    /// <summary>Makes the journal's replicas take snapshots without the erased events.</summary>
    Task TakeSnapshots(GroupPurge journal);
}
