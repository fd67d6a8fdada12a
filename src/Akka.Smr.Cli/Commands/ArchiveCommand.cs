using System.CommandLine;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Backups.Stores;

namespace Akka.Smr.Cli.Commands;

/// <summary>The command <c>archive</c>.</summary>
internal static class ArchiveCommand
{
    public static Command Define(Verbs verbs)
    {
        var path = Parameters.Name("path", "The archive, such as /backups/_cluster.archive.");
        var at = TimeOption();
        var verify = Parameters.Flag("--verify", "Check all checksums of the archive and of its backups.");
        const string Description = "List the times that an archive can restore. Exits with 6 for a missing or corrupt file, or a clone.";
        return verbs.Create("archive", Description, [path, at, verify], async call =>
        {
            var time = TimeIn(call.Get(at));
            if (ArchiveFolder.At(call.Get(path)) is not { } folder || ArchiveHistory.AllIn(folder) is not [_, ..] histories)
                throw new CommandException(ExitCode.Refused, $"The path has no segments. {ArchiveFolder.Naming}");

            var unreadable = new List<string>();
            var (backups, ranges, problems) = (folder.Backups(unreadable), new List<TimeRange>(), new List<string>());
            foreach (var history in histories)
            {
                var own = history.Ranges(backups);
                ranges.AddRange(own.Select(static range => new TimeRange(
                    $"{range.First.History:x8}", Timestamps.Show(range.First.Time), Timestamps.Show(range.Last.Time),
                    range.Last.Number - range.First.Number + 1)));
                problems.AddRange(history.Orphans.Select(static orphan => $"The segment before {orphan.Name} is missing."));
                problems.AddRange(history.PossibleSources(histories, DateTimeOffset.MaxValue).Select(history.DescribeOverlap));
                if (own.Count == 0)
                    problems.Add($"No backup in the directory is a base for the segments from {history.Segments[0].Name} on.");
            }

            if (call.Get(verify))
                problems.AddRange(await Verify(call, folder, histories));
            var state = time is null ? null : Describe(RestorePoint.Find(call.Get(path), time));
            call.Result = problems.Count == 0 ? ExitCode.Success : ExitCode.Unhealthy;
            call.Printer.Result(new { Ranges = ranges, At = state, Problems = problems, UnreadableBackups = unreadable }, () =>
            {
                call.Printer.Table(
                    ["History", "From", "To", "Segments"],
                    ranges.Select(static range => new object?[] { range.History, range.From, range.To, range.Segments }));
                if (state is not null)
                {
                    call.Printer.Line($"A restore gets the state of {state.Time}, from {state.Segment}. Its id is {state.Id}.");
                    call.Printer.Table(["Group", "Last index"], state.Indexes.Select(static one => new object?[] { one.Key, one.Value }));
                }

                unreadable.ForEach(failure => call.Printer.Line($"Skipped a backup. {failure}"));
                problems.ForEach(problem => call.Printer.Line($"Problem: {problem}"));
                if (call.Get(verify) && problems.Count == 0)
                    call.Printer.Line("The archive is intact.");
            });
        });
    }

    public static Option<string?> TimeOption() =>
        Parameters.Text("--at", "time", $"The time to restore from an archive, such as {Timestamps.Example}.");

    public static DateTimeOffset? TimeIn(string? text) => text is null ? null : Timestamps.Parse(text)
        ?? throw new CommandException(
            ExitCode.Usage, $"--at must be a time with an offset, as in {Timestamps.Example}, but was {text}.{Timestamps.Explain(text)}");

    private static State Describe(RestorePoint point) => new(
        Timestamps.Show(point.Time!.Value), point.Id, point.Location,
        point.File.Describe().Groups.ToDictionary(static group => group.Group, group => point.Index ?? group.Index));

    private static Task<List<string>> Verify(Invocation call, ArchiveFolder folder, List<ArchiveHistory> histories) =>
        call.Printer.WithProgress("Verifying", report => Task.Run(() =>
        {
            var files = histories.SelectMany(static history => history.Segments).Select(one => (Location: folder.LocationOf(one), one.Id))
                .Concat(folder.BackupLocations().Select(static location => (Location: location, Id: ""))).ToList();
            var problems = new List<string>();
            foreach (var (done, problem) in folder.ReadEach(files, file => Check(file.Location, file.Id, call.Cancellation)).Index())
            {
                report(done + 1, files.Count);
                if (problem is not null)
                    problems.Add(problem);
            }

            return problems;
        }));

    private static string? Check(string location, string id, CancellationToken cancellationToken)
    {
        try
        {
            return SmrBackups.Verify(location, progress: null, cancellationToken).Id.StartsWith(id, StringComparison.Ordinal)
                ? null
                : $"{location} has the content of another file.";
        }
        catch (Exception unreadable) when (BackupStores.IsUnusableFile(unreadable))
        {
            return $"{location}: {unreadable.Message}";
        }
    }

    private sealed record TimeRange(string History, string From, string To, long Segments);

    private sealed record State(string Time, string Id, string Segment, Dictionary<string, long> Indexes);
}
