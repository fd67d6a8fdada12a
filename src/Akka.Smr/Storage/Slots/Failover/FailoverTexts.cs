using Akka.Smr.Model.Settings;
using Akka.Smr.Storage.Journal;
using static System.FormattableString;

namespace Akka.Smr.Storage.Slots.Failover;

/// <summary>Says what is known after the database's failover, what may be missing, and the next step.</summary>
internal static class FailoverTexts
{
    /// <summary>The cause for which a member that was marked as lost is repaired.</summary>
    public const string LostMember =
        "The database has failed over, and no running node could confirm that it has this member's last writes.";

    private static readonly TimeSpan WarningLasts = TimeSpan.FromDays(30);
    private static readonly TimeSpan NoteOfRepeatsLasts = TimeSpan.FromDays(1);

    public static string FormerPrimary(ServerState found, ServerState seen) =>
        $"it has reached a former primary, on {Timelines.Show(found.Timeline)}, and has seen {Timelines.Show(seen.Timeline)}. "
        + "Stop that server. Only if the other one cannot return, restart all nodes, which loses the commands that this one lacks";

    /// <summary>Describes why no member runs; null if the step waits for nothing.</summary>
    public static string? OfWait(FailoverView view, FailoverStep step)
    {
        var awaited = string.Join(", ", step.Awaited ?? []);
        return step.Wait switch
        {
            FailoverWait.Reports => $"{Known(view)} The last commands may be missing, so no member runs. It waits for {awaited}. Keep "
                + "those nodes running, and let them reach the new primary. If one has ended, remove it from the cluster, and "
                + "start another.",
            FailoverWait.KnownLoss when view.Server.RestoreTarget is { } target =>
                $"The database was restored to {target}. The nodes do not repeat the later writes, so no member runs. To continue from the "
                + $"restored state, stop all nodes, and then start them. {AcknowledgedRecord.Explanation}",
            FailoverWait.KnownLoss => $"{Known(view)} Acknowledged commands may be missing, and too few nodes can write them again, so no "
                + $"member runs. {AcknowledgedRecord.Explanation}",
            FailoverWait.Nodes when awaited.Length == 0 => $"{Known(view)} No member runs until the holders are in one cluster, and "
                + "all its nodes have reached the new primary.",
            FailoverWait.Nodes => $"{Known(view)} No member runs while {awaited} may still use the former primary. Let those nodes reach "
                + "the new primary, or remove them from the cluster.",
            _ => null,
        };
    }

    /// <summary>Describes what past failovers may have lost, and what was repeated; null for nothing.</summary>
    public static string? OfRecord(FailoverView view)
    {
        if (view.Record is not { } record)
            return null;
        var unproven = record.UnprovenOn == 0 || AgeOf(record.UnprovenOn, view) > WarningLasts ? null
            : $"When the database changed to {Timelines.Show(record.UnprovenOn)}, most holders had ended, so the group continued from the "
            + "database's state. After a failover to a lagging standby, the last commands before that may be missing. Compare them with "
            + "the callers' records.";
        var recovery = !record.MayNeedRecovery ? null
            : $"After the database's failover to {Timelines.Show(record.Timeline)}, too few members had all their writes. Commands that "
            + "only the others had acknowledged may be missing. If a group still has no leader, run smr recover, which continues from "
            + "those members.";
        string?[] texts = [recovery, unproven, OfRepeats(view)];
        return string.Join(' ', texts.OfType<string>()) is [_, ..] text ? text : null;
    }

    public static string OfWitnesses(int slot, SlotClaim claim) => Invariant(
        $"This node has claimed slot {slot}, but a failover of the database could give it back to ")
        + $"{string.Join(", ", claim.Predecessors.Split(' '))}. The member starts when most other holders have seen the claim, or when the "
        + "silent ones have seen it or left the cluster. If this lasts, let them reach the database, or remove them from the cluster.";

    /// <summary>Not every restore can be told from a failover, so the operator must be able to see that one was undone.</summary>
    private static string? OfRepeats(FailoverView view)
    {
        var (count, since) = view.Repeated;
        if (count == 0 || AgeOf(view.Timeline, view) > NoteOfRepeatsLasts)
            return null;
        var oldest = since is { } time ? $", the oldest from {Timestamps.Show(time)}" : "";
        return Invariant($"The holders have repeated {count} writes that the database lacked on {Timelines.Show(view.Timeline)}{oldest}. ")
            + "After a failover, that needs no action. If you have restored the database to remove those writes, stop all nodes, restore "
            + "it again, and then start them.";
    }

    private static TimeSpan AgeOf(long timeline, FailoverView view) =>
        Timelines.HasStamp(timeline) ? view.Server.Time - Timelines.TimeOf(timeline) : TimeSpan.Zero;

    private static string Known(FailoverView view)
    {
        var slots = view.Slots.Where(static slot => slot.Claim is not null).Select(slot => view.ReportOf(slot.Slot)?.Kind switch
        {
            ReportKind.Complete => Invariant($"slot {slot.Slot} has all writes of its holder"),
            ReportKind.Short => Invariant($"slot {slot.Slot} lacks writes"),
            ReportKind.Unknown => Invariant($"slot {slot.Slot} has a new holder"),
            _ => Invariant($"slot {slot.Slot} has not reported"),
        });
        return $"The database has failed over to {Timelines.Show(view.Timeline)}: {string.Join(", ", slots)}.";
    }
}
