using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Repair;

/// <summary>What can still be read from a replica's corrupt storage.</summary>
internal sealed record Salvage : ILocalMessage
{
    /// <summary>The last readable identity; null if there is none.</summary>
    public Identity? Self { get; init; }

    /// <summary>False if the replica may have had a later storage id than that of <see cref="Self"/>.</summary>
    public bool IsIdentityIntact { get; init; }

    /// <summary>The earlier repair that is not complete, or null.</summary>
    public StorageReplacement? Replacement { get; init; }

    /// <summary>See <see cref="StorageIdentity.ReadRecoveryFenceEpoch"/>.</summary>
    public long RecoveryFenceEpoch { get; init; }

    /// <summary>The last readable record near the end of the journal; null if there is none.</summary>
    public StoredRecord? Last { get; init; }

    /// <summary>The sequence number of <see cref="Last"/>.</summary>
    public long LastSequenceNr { get; init; }

    /// <summary>True if no record after <see cref="Last"/> was acknowledged, so that the replica knows all that it has promised.</summary>
    public bool IsEndIntact { get; init; }

    /// <summary>The group of the data; null if it is unknown.</summary>
    public GroupId? Group => Last?.Group ?? Replacement?.Group;
}

/// <summary>A step of a repair could not read or write the storage. It may succeed later.</summary>
internal sealed record RepairStepFailed(string Reason) : ILocalMessage;
