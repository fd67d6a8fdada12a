using Akka.Smr.Cli.Commands;
using Akka.Smr.Cli.Http;
using Akka.Smr.Cli.Output;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.Cli.Storage;

/// <summary>Reads and shows backup files.</summary>
internal static class BackupFiles
{
    /// <summary>The origin of a backup of all groups and regions.</summary>
    public const string Cluster = "cluster";

    /// <summary>Returns true if a file starts like a backup of any format.</summary>
    public static bool IsBackup(string path) => new FileInfo(path).Length > 0 && Protocol.Records.BackupHeader.IsEmptyOrBackup(path);

    /// <summary>Names the group, region or cluster of a backup; null if the file is corrupt or does not name it.</summary>
    public static string? OriginOf(string path)
    {
        try
        {
            var backup = SmrBackups.Describe(path);
            return backup.IsOfCluster ? Cluster
                : backup.Region is { } region ? Target.Region(region).ToString()
                : backup.Groups[0].Group is { Length: > 0 } group ? Target.Group(group).ToString()
                : null;
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    /// <summary>Reads a whole backup. Throws <see cref="InvalidDataException"/> if it is corrupt.</summary>
    public static Task<BackupInfo> Verify(Invocation call, string path) => call.Printer.WithProgress(
        "Verifying", report => Task.Run(() => SmrBackups.Verify(path, new Reporter(report), call.Cancellation)), isBytes: true);

    /// <summary>Returns the index of a group's snapshot, and the entries after it.</summary>
    public static (long SnapshotIndex, IEnumerable<Entry> Log) LogOf(string path, string? group)
    {
        var groups = SmrBackups.Describe(path).Groups;
        var matches = groups.Where(each => group is null || each.Group == group || each.Group.Length == 0).ToList();
        return matches is [var only]
            ? (only.SnapshotIndex, BackupFile.Open(path, only.Group).Entries())
            : throw new CommandException(
                matches.Count == 0 ? ExitCode.Refused : ExitCode.Usage,
                $"{matches.Count} groups in {path} match. Choose one with --group: "
                + string.Join(", ", groups.Select(static each => each.Group)));
    }

    public static void Print(Printer printer, BackupInfo backup)
    {
        printer.Line(
            $"Backup of {(backup.IsOfCluster ? "a cluster" : backup.Region is null ? "a group" : $"the region {backup.Region}")}, taken at "
            + $"{backup.TakenAt.UtcDateTime:yyyy-MM-dd HH:mm:ss'Z'}: format {backup.Format}, {Printer.Size(backup.FileBytes)}. "
            + $"Its id is {backup.Id}.");
        printer.Table(
            ["Group", "Snapshot index", "Last index", "Last term", "Last event", "State", "Log", "Events"],
            backup.Groups.Select(static group => new object?[]
            {
                group.Group, group.SnapshotIndex, group.Index, group.Term > 0 ? group.Term : null, group.LastEvent,
                Printer.Size(group.SnapshotBytes), Printer.Size(group.LogBytes), Printer.Size(group.EventBytes),
            }));

        if (backup.Format == BackupArchive.SegmentFormat)
            printer.Line("This file is one segment of an archive, and needs the earlier ones. Check them with smr archive --verify.");
        if (backup.Omitted.Count > 0)
            printer.Line($"Left out on request, or not deployed: {string.Join(", ", backup.Omitted)}.");
        WarnOfSilentNodes(printer, backup);

        // Format 1 does not record the confirmation.
        if (backup.Format > 1 && backup.Groups.Any(static group => !group.IsConfirmed))
            printer.Line("Warning: no leader has confirmed the last index. Acknowledged commands may be missing, and others included.");
    }

    public static void WarnOfSilentNodes(Printer printer, BackupInfo backup)
    {
        if (backup.SilentNodes.Count > 0)
        {
            printer.Line(
                $"Warning: these nodes did not answer: {string.Join(", ", backup.SilentNodes)}. The file lacks any group or region that "
                + "only they know. Check the list above, or use a backup for which all nodes have answered.");
        }
    }

    // Unlike Progress<T>, it reports synchronously and in order.
    private sealed class Reporter(Action<long, long> report) : IProgress<BackupProgress>
    {
        public void Report(BackupProgress value) => report(value.Bytes, value.TotalBytes);
    }
}
