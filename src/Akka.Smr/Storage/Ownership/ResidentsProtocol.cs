using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Ownership;

/// <summary>To the register: whose records of this group are in this storage? Answered by <see cref="ResidentsFound"/> or <see cref="ResidentsUnknown"/>.</summary>
internal sealed record FindResidents : ILocalMessage
{
    public static FindResidents Instance { get; } = new();
}

/// <summary>To the register: this node's member has records in this storage now. Not answered.</summary>
internal sealed record RegisterStorageOwner : ILocalMessage
{
    public static RegisterStorageOwner Instance { get; } = new();
}

/// <summary>From the register: these members, by name; null for a name that this version can't read. No more of them than an operator wants to read.</summary>
internal sealed record ResidentsFound(IReadOnlyList<string?> Names) : ILocalMessage;

/// <summary>From the register: the storage does not say. It may do so later.</summary>
internal sealed record ResidentsUnknown(string Detail) : ILocalMessage;
