using System.Globalization;

namespace Akka.Smr.Protocol.Backups;

/// <summary>
/// The name of a file in an archive. The file holds one cut: for each group, the entries since its parent, or else the whole state. The
/// names alone show the order, the missing files and the times that can be restored.
/// </summary>
/// <param name="History">A hash of the ids of the groups and regions. A fork, a new bootstrap or another set changes it.</param>
/// <param name="Number">The position in the history, from 1. Nodes that write at the same time may use a number twice.</param>
/// <param name="Time">The latest of the leaders' clocks at the cut, rounded up to a millisecond.</param>
/// <param name="Id">The start of the file's id.</param>
/// <param name="Parent">The <paramref name="Id"/> of the segment that it continues; <see cref="NoParent"/> for none.</param>
/// <param name="FollowsGap">True if the times between the previous cut and this one cannot be restored.</param>
internal sealed record ArchiveSegment(uint History, long Number, DateTimeOffset Time, string Id, string Parent, bool FollowsGap)
{
    public const int IdDigits = 8;
    public const string NoParent = "none";

    private const string TimeFormat = "yyyyMMdd'T'HHmmssfff'Z'";

    /// <summary>True if its writer was stopping, so that another node must write the next.</summary>
    public bool IsFinal { get; init; }

    public string Name => $"{PrefixOf(History, Number)}{Time.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture)}-{Id}-{Parent}"
        + $"{(FollowsGap ? "-gap" : "")}{(IsFinal ? "-stop" : "")}.segment";

    public static string PrefixOf(uint history, long? number = null) => number is null ? $"{history:x8}-" : $"{history:x8}-{number:d10}-";

    /// <summary>Returns null for the name of any other file.</summary>
    public static ArchiveSegment? Parse(string name) =>
        name.Split('-', '.') is [var hash, var digits, var stamp, var id, var parent, .. var flags]
        && uint.TryParse(hash, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var history)
        && long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        && DateTimeOffset.TryParseExact(stamp, TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
        && new ArchiveSegment(history, number, time, id, parent, flags.Contains("gap")) { IsFinal = flags.Contains("stop") } is var segment
        && segment.Name == name
            ? segment
            : null;

    public bool Continues(ArchiveSegment other) => (History, Number - 1, Parent) == (other.History, other.Number, other.Id);
}
