using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Journal;

/// <summary>
/// Asks the <see cref="SharedHighWaterMarkStore"/> for the mark with this id. The reply is <see cref="BoardRead"/> or
/// <see cref="BoardFailed"/>.
/// </summary>
internal sealed record ReadBoard(string Id) : ILocalMessage;

/// <summary>The number of the last record that is known to have been acknowledged; -1 for none.</summary>
internal sealed record BoardRead(long Number) : ILocalMessage;

/// <summary>The shared marks could not be loaded or saved.</summary>
/// <param name="Verdict">The failure that the journal reports before it stops.</param>
internal sealed record BoardFailed(ILocalMessage Verdict) : ILocalMessage;

/// <summary>
/// Tells the shared mark store that all records up to this number are durable. The sender must have read its shared mark first.
/// </summary>
internal sealed record NoteMark(string Id, long Number) : ILocalMessage;

/// <summary>Tells the shared mark store that the group's own mark has been saved with this number.</summary>
internal sealed record HighWaterMarkSaved(string Id, long Number) : ILocalMessage;
