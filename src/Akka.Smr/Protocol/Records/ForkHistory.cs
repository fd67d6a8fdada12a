using System.Buffers.Binary;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Protocol.Records;

/// <summary>
/// All forks that have led to a group, oldest first. It is replicated state that only the founder of a group changes, and it reaches the
/// other members in the header of every snapshot.
/// </summary>
/// <remarks>
/// Versions before 1.2.0 store only the last gap, and cannot read more. A group that they have founded, or that was founded with such a
/// member, therefore has one fork without an earlier group. It must issue the same keys and versions as those members do.
/// </remarks>
internal sealed class ForkHistory(IReadOnlyList<Fork> forks)
{
    /// <summary>The number of forks above which the oldest are merged. It affects replicated state, so it is not a setting.</summary>
    public const int MaxForks = 64;

    /// <summary>The number of the newest forks that keep all their terms. The others keep only the last.</summary>
    public const int MaxForksWithTerms = 4;

    /// <summary>The history of a group that was bootstrapped empty.</summary>
    public static ForkHistory None { get; } = new([]);

    public IReadOnlyList<Fork> Forks => forks;

    /// <summary>True if the history has more than versions before 1.2.0 can store.</summary>
    public bool IsRecorded => forks.Count > 0 && forks[^1].Earlier != default;

    /// <summary>The index at which this group's log begins, which no other fork shares; zero unless <see cref="IsRecorded"/>.</summary>
    public long LastForkIndex => IsRecorded ? forks[^1].Gap.UpTo + 1 : 0;

    /// <summary>The indexes after the last command that an earlier group has contributed; the default if there is no fork.</summary>
    public RestoreIndexGap LastGap
    {
        get
        {
            var first = forks.Count - 1;
            while (first > 0 && forks[first].IsAfterIdleGroup)
                first--;
            return first < 0 ? default : forks[first].Gap with { UpTo = forks[^1].Gap.UpTo };
        }
    }

    /// <summary>Returns the history of which only the last gap is known.</summary>
    public static ForkHistory OfGap(RestoreIndexGap gap) => gap == default ? None : new([new Fork(default, gap)]);

    /// <summary>Returns the history after another fork.</summary>
    /// <param name="fork">The fork.</param>
    /// <param name="pendingEffects">The indexes at which the pending effects were started. Their groups are never forgotten.</param>
    public ForkHistory Add(Fork fork, IReadOnlyCollection<long> pendingEffects)
    {
        List<Fork> all = [.. forks, fork];
        for (var i = 0; i < all.Count - MaxForksWithTerms; i++)
            all[i] = all[i] with { Kept = all[i].Kept?.WithNewestTerms(1) };
        for (var i = 0; all.Count > MaxForks && i < all.Count - 2;)
        {
            var (older, newer) = (all[i], all[i + 1]);
            if (pendingEffects.Any(index => index > older.Gap.UpTo && index <= newer.Gap.After))
            {
                i++;
                continue;
            }

            all[i] = new Fork(older.Earlier == default ? newer.Earlier : older.Earlier, older.Gap with { UpTo = newer.Gap.UpTo })
            {
                IsMerged = true,
            };
            all.RemoveAt(i + 1);
        }

        return new ForkHistory(all);
    }

    /// <summary>Returns the index at which the log began after the last restore from a backup; zero if there was none.</summary>
    public long LastRestoreIndexOf(GroupId current)
    {
        for (var i = forks.Count - 1; i >= 0; i--)
        {
            if (GroupEpochs.RestoreCount(forks[i].Earlier.Epoch) != GroupEpochs.RestoreCount(current.Epoch))
                return forks[i].Gap.UpTo + 1;
        }

        return 0;
    }

    /// <summary>Returns the <see cref="LastForkIndex"/> of the group that wrote the entry at an index.</summary>
    public long ForkIndexAt(long index)
    {
        for (var i = forks.Count - 1; i >= 0; i--)
        {
            if (forks[i].Earlier != default && forks[i].Gap.UpTo < index)
                return forks[i].Gap.UpTo + 1;
        }

        return 0;
    }

    /// <summary>Describes the recorded forks that have led to a group.</summary>
    public List<ForkPoint> PointsOf(GroupId current)
    {
        var recorded = forks.Where(static fork => fork.Earlier != default).ToList();
        var successors = recorded.Skip(1).Select(static fork => fork.Earlier).Append(current);
        return
        [
            .. recorded.Zip(successors, static (fork, next) => new ForkPoint(
                fork.Gap.After, fork.Gap.UpTo + 1, GroupEpochs.RestoreCount(fork.Earlier.Epoch) != GroupEpochs.RestoreCount(next.Epoch))),
        ];
    }

    /// <summary>Returns the group that wrote the entry at an index; null if that is the current group.</summary>
    public GroupId? EarlierGroupAt(long index)
    {
        foreach (var fork in forks)
        {
            if (fork.Earlier != default && index <= fork.Gap.After)
                return fork.Earlier;
        }

        return null;
    }

    /// <summary>
    /// Returns a number that all groups of this history share, and that a new bootstrap under the same name does not have. It is zero for a
    /// restored group whose history has not been read yet.
    /// </summary>
    public ulong RootIdOf(GroupId current)
    {
        if (forks.Count == 0 && GroupEpochs.RestoreCount(current.Epoch) > 0)
            return 0;
        Span<byte> id = stackalloc byte[16];
        _ = (EarlierGroupAt(0) ?? current).Id.TryWriteBytes(id);
        return BinaryPrimitives.ReadUInt64LittleEndian(id) ^ BinaryPrimitives.ReadUInt64LittleEndian(id[8..]);
    }

    /// <summary>Returns the error for an index from an abandoned part of the history; null for any other index.</summary>
    public string? ErrorFor(long index)
    {
        foreach (var fork in forks)
        {
            if (!fork.Gap.Contains(index))
                continue;
            return fork.IsMerged
                ? $"Index {index} may not be in this group: it dates from before the last {MaxForks - 1} restores, recoveries and "
                    + "promotions. Use the index of a newer result."
                : $"Index {index} is not in this group: it was promoted, recovered or restored from a backup as of index "
                    + $"{fork.Gap.After}, and later entries were lost. Check whether the command with that index must be repeated, and use "
                    + "the index of a newer result.";
        }

        return null;
    }
}
