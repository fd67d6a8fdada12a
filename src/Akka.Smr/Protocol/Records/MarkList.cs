namespace Akka.Smr.Protocol.Records;

/// <summary>The high-water marks that the shared high-water mark store persists.</summary>
internal sealed record MarkList(IReadOnlyList<ListedMark> Marks) : ISmrMessage;

/// <summary>The id of a group's own high-water mark, with a record number higher than the one stored under that id.</summary>
internal readonly record struct ListedMark(string Id, long Number);
