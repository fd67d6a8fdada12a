using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Journal;

/// <summary>
/// Asks the <see cref="SharedHighWaterMarkStore"/> for the mark with this id. The reply is <see cref="SharedMarkLoaded"/> or
/// <see cref="SharedMarkFailed"/>.
/// </summary>
internal sealed record GetSharedMark(string Id) : ILocalMessage;

/// <summary>The number of the last record that is known to have been acknowledged; -1 for none.</summary>
internal sealed record SharedMarkLoaded(long Number) : ILocalMessage;

/// <summary>The shared marks could not be loaded or saved.</summary>
/// <param name="Failure">The failure that the journal reports before it stops.</param>
internal sealed record SharedMarkFailed(ILocalMessage Failure) : ILocalMessage;

/// <summary>
/// Tells the shared mark store that all records up to this number are durable. The sender must have read its shared mark first.
/// </summary>
internal sealed record UpdateSharedMark(string Id, long Number) : ILocalMessage;

/// <summary>Tells the shared mark store that the group's own mark has been saved with this number.</summary>
internal sealed record HighWaterMarkSaved(string Id, long Number) : ILocalMessage;
