namespace Akka.Smr;

/// <summary>The storage of a group whose state is on disk: the <c>tables</c> section.</summary>
public sealed record TableSettings
{
    private const long NominalBytes = 8 << 20;

    /// <summary>The folder of this node's table files; empty for the folder <c>tables</c> inside that of the embedded journal.</summary>
    public string Folder { get; init; } = "";

    /// <summary>
    /// A checkpoint is written when the changes in memory have this size. Commands wait if twice as much is unwritten. Unless it is set to
    /// a value other than zero, this property returns 8 MiB, and the replica uses a share of the process's memory.
    /// </summary>
    internal long OverlayBytes
    {
        get => ExplicitOverlayBytes ?? NominalBytes;
        init => ExplicitOverlayBytes = value == 0 ? null : value;
    }

    /// <summary>
    /// The size of the engine's page cache for reads. Checkpoints have another of the same size. Its default works like that of
    /// <see cref="OverlayBytes"/>.
    /// </summary>
    internal long CacheBytes
    {
        get => ExplicitCacheBytes ?? NominalBytes;
        init => ExplicitCacheBytes = value == 0 ? null : value;
    }

    /// <summary>The number of checkpoints whose changed keys are listed. A member that lags by more must copy all rows.</summary>
    internal int KeptCheckpoints { get; init; } = 32;

    /// <summary>
    /// A state machine in memory moves its idempotency keys to a table file when they have this size. Zero keeps them in memory.
    /// </summary>
    internal long KeysAboveBytes { get; init; } = 4 << 20;

    internal long? ExplicitOverlayBytes { get; private init; }

    internal long? ExplicitCacheBytes { get; private init; }
}
