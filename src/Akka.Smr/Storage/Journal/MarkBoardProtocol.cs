using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Journal;

/// <summary>To the <see cref="SharedHighWaterMarkStore"/>: what does it have under a mark's id? Answered by <see cref="BoardRead"/> or <see cref="BoardFailed"/>.</summary>
internal sealed record ReadBoard(string Id) : ILocalMessage;

/// <summary>The number of the last record that is known to have been acknowledged; -1 for none.</summary>
internal sealed record BoardRead(long Number) : ILocalMessage;

/// <summary>The board can't be read, or what was noted can't be saved.</summary>
/// <param name="Verdict">With which the journal ends.</param>
internal sealed record BoardFailed(ILocalMessage Verdict) : ILocalMessage;

/// <summary>To the board, by somebody who has read it: everything up to this record is durable.</summary>
internal sealed record NoteMark(string Id, long Number) : ILocalMessage;

/// <summary>To the board: the group's own mark says so much.</summary>
internal sealed record HighWaterMarkSaved(string Id, long Number) : ILocalMessage;
