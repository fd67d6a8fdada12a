using Akka.Actor;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Runtime;
using Akka.Smr.Storage.Journal;

namespace Akka.Smr.Storage.Scrubbing;

/// <summary>The parts of a replica's storage, each of which has its own check and its own remedy.</summary>
[Flags]
internal enum StorageParts
{
    None = 0,
    Identity = 1,
    Journal = 2,
    Marks = 4,
    SnapshotList = 8,
    Snapshots = 16,
    Events = 32,
    Tables = 64,

    /// <summary>The files of an embedded folder, which other groups and persistent actors may share.</summary>
    Folder = 128,

    /// <summary>The member's entry among the storage's owners, and the <see cref="NodeRecords"/>.</summary>
    Records = 256,
    InSnapshotStore = Records | Marks | SnapshotList | Snapshots | Events,
    Own = Identity | Journal | InSnapshotStore | Tables,
    All = Own | Folder,
}

/// <summary>What one <see cref="ScrubActor"/> reads.</summary>
/// <param name="Self">The replica's identity.</param>
/// <param name="Parts">The parts.</param>
/// <param name="Snapshots">The snapshots that have stored data.</param>
/// <param name="Feed">The actor of the events; null if there are none.</param>
/// <param name="Tables">The actor of the tables; null if there are none.</param>
/// <param name="SharesFolder">True to skip a folder that the scrub of another group has checked in this interval.</param>
internal sealed record ScrubPlan(
    Identity Self, StorageParts Parts, IReadOnlyList<SnapshotMeta> Snapshots, IActorRef? Feed, IActorRef? Tables, bool SharesFolder);

/// <summary>Corrupt or missing data.</summary>
internal sealed record StorageDefect(StorageParts Part, string Text)
{
    /// <summary>For tables, the text without the name of the file.</summary>
    public string? Cause { get; init; }

    /// <summary>The affected snapshot. Only the replica knows whether it has had that snapshot deleted meanwhile.</summary>
    public SnapshotMeta? Snapshot { get; init; }

    /// <summary>The affected files of a folder.</summary>
    public IReadOnlyList<FolderFinding> Files { get; init; } = [];
}

/// <summary>To <see cref="ScrubActor"/>: the result of one bounded read.</summary>
/// <param name="Bytes">The number of bytes read.</param>
/// <param name="Progress">The share of the part that is checked; null if its check has ended.</param>
internal sealed record ScrubStep(long Bytes, double? Progress = null) : ILocalMessage
{
    /// <summary>The size that a read should have.</summary>
    public const int TargetBytes = 256 << 10;

    public StorageDefect? Defect { get; init; }

    /// <summary>The reason why data could not be checked.</summary>
    public string? Failure { get; init; }
}

/// <summary>To the actor of the events or of the tables: requests a <see cref="ScrubStep"/>.</summary>
internal sealed record ScrubNext(bool IsFirst) : ILocalMessage;

/// <summary>From <see cref="ScrubActor"/>, after each read, with the parts that it has found intact.</summary>
internal sealed record ScrubProgress(long Bytes, int Percent, StorageParts Intact) : ILocalMessage;

/// <summary>From <see cref="ScrubActor"/>, before it stops.</summary>
/// <param name="Checked">The parts that it has read without a failure.</param>
/// <param name="Defects">What is corrupt.</param>
/// <param name="Failure">The first reason why data could not be checked; null for none.</param>
internal sealed record ScrubEnded(StorageParts Checked, IReadOnlyList<StorageDefect> Defects, string? Failure) : ILocalMessage;

/// <summary>To all replicas of a node, each of which repairs its own data in these files.</summary>
internal sealed record CorruptFilesFound(IReadOnlyList<FolderFinding> Files) : ILocalMessage;
