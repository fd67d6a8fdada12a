namespace Akka.Smr.Protocol.Records;

/// <summary>What the board stores.</summary>
internal sealed record MarkList(IReadOnlyList<ListedMark> Marks) : ISmrMessage;

/// <summary>The id of a group's own mark, and a higher number than that has.</summary>
internal readonly record struct ListedMark(string Id, long Number);
