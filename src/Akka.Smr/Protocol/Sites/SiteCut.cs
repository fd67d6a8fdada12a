using System.Text.Json.Serialization;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime;

namespace Akka.Smr.Protocol.Sites;

/// <summary>
/// One position in the log of each group of the primary, as if all groups had crashed at the same moment. If it includes a command, it
/// includes every command of any group that was acknowledged before that one was sent.
/// </summary>
/// <param name="Term">The <see cref="SiteRecord.Term"/> in which it was taken.</param>
/// <param name="Number">Orders the cuts of one term.</param>
/// <param name="UtcTicks">The primary's time at that moment.</param>
/// <param name="Groups">The positions, sorted by name.</param>
[ExtensionApi]
internal sealed record SiteCut(long Term, long Number, long UtcTicks, IReadOnlyList<CutPosition> Groups)
{
    [JsonIgnore]
    public DateTimeOffset At => new(Math.Clamp(UtcTicks, 0, DateTime.MaxValue.Ticks), TimeSpan.Zero);

    public CutPosition? Find(string group)
    {
        for (var (low, high) = (0, Groups.Count - 1); low <= high;)
        {
            var middle = (low + high) / 2;
            var order = string.CompareOrdinal(Groups[middle].Name, group);
            if (order == 0)
                return Groups[middle];
            (low, high) = order < 0 ? (middle + 1, high) : (low, middle - 1);
        }

        return null;
    }

    /// <summary>
    /// Returns the cut that includes both. Each includes the causes of its commands, so their union does too. Nodes therefore need no
    /// agreement on the order of cuts. The later cut decides which groups exist. Returns the first argument if the second adds nothing.
    /// </summary>
    public static SiteCut? Union(SiteCut? first, SiteCut? second)
    {
        if (first is null || second is null)
            return first ?? second;
        var (earlier, later) = (second.Term, second.Number).CompareTo((first.Term, first.Number)) > 0 ? (first, second) : (second, first);
        var isCovered = later.Groups.All(own => earlier.Find(own.Name)?.IsAfter(own) != true);
        return isCovered ? later : later with
        {
            Groups = [.. later.Groups.Select(own => earlier.Find(own.Name) is { } other && other.IsAfter(own) ? other : own)],
        };
    }
}

/// <summary>The position of one group in a <see cref="SiteCut"/>.</summary>
/// <param name="Name">The group's name.</param>
/// <param name="Owner">The name of its region, or its own name.</param>
/// <param name="Group">The group's id and epoch.</param>
/// <param name="Index">The last entry.</param>
/// <param name="Term">The term of that entry.</param>
[ExtensionApi]
internal sealed record CutPosition(string Name, string Owner, GroupId Group, long Index, long Term)
{
    /// <summary>The addresses of the group's members at the primary.</summary>
    public IReadOnlyList<string> Addresses { get; init; } = [];

    /// <inheritdoc cref="ScopedGroup.Parameters" />
    public string Parameters { get; init; } = "";

    /// <summary>The <see cref="EntryFingerprint.TermHash"/> of the last entry.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public ulong TermHash { get; init; }

    /// <summary>The index of the last receipt that follows the cut and covers entries in it; zero if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long LastReceipt { get; init; }

    /// <summary>The index up to which a replica must store the log, so that it can check all results in the cut.</summary>
    [JsonIgnore]
    public long NeededIndex => Math.Max(Index, LastReceipt);

    [JsonIgnore]
    public EntryId Last => new(new LogIndex(Index), new Term(Term));

    public bool IsAfter(CutPosition other) =>
        Group.Id == other.Group.Id && (Group.Epoch, Index).CompareTo((other.Group.Epoch, other.Index)) > 0;
}
