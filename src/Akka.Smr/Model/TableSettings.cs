namespace Akka.Smr;

/// <summary>The storage of a group whose state is on disk: the <c>tables</c> section.</summary>
public sealed record TableSettings
{
    /// <summary>The folder of this node's table files; empty for the folder <c>tables</c> inside that of the embedded journal.</summary>
    public string Folder { get; init; } = "";

    /// <summary>A checkpoint is written when the changes in memory have this size. Commands wait if twice as much is unwritten.</summary>
    public long OverlayBytes { get; init; } = 8 << 20;

    /// <summary>The size of the engine's page cache for reads. Checkpoints have another of the same size.</summary>
    public long CacheBytes { get; init; } = 8 << 20;

    /// <summary>The number of checkpoints whose changed keys are listed. A member that lags by more must copy all rows.</summary>
    public int KeptCheckpoints { get; init; } = 32;
}
