using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Ownership;

/// <summary>
/// Asks the registry which members of the group have records in this storage. The reply is <see cref="StorageOwnersFound"/> or
/// <see cref="StorageOwnersUnknown"/>.
/// </summary>
internal sealed record FindStorageOwners : ILocalMessage
{
    public static FindStorageOwners Instance { get; } = new();
}

/// <summary>Tells the registry that this node's member now has records in this storage. There is no reply.</summary>
internal sealed record RegisterStorageOwner : ILocalMessage
{
    public static RegisterStorageOwner Instance { get; } = new();
}

/// <summary>
/// The names of the members that have records in the storage; null for a name that this version cannot read. The list is limited to a
/// length that suits an error message.
/// </summary>
internal sealed record StorageOwnersFound(IReadOnlyList<string?> Names) : ILocalMessage;

/// <summary>The registry could not be read. A later attempt may succeed.</summary>
internal sealed record StorageOwnersUnknown(string Detail) : ILocalMessage;
