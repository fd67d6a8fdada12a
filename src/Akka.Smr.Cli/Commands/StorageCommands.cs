using System.CommandLine;
using Akka.Persistence.Log.Folders;
using Akka.Shared;
using Akka.Smr.Cli.Output;
using Akka.Smr.Cli.Storage;
using Akka.Smr.Model.Settings;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.Cli.Commands;

/// <summary>
/// The commands <c>inspect</c>, <c>entries</c> and <c>verify</c>, which read a data folder or a backup and change nothing, and
/// <c>migrate-journal</c>.
/// </summary>
internal static class StorageCommands
{
    private const int MaxContentCharacters = 120;

    public static Command Inspect(Verbs verbs)
    {
        var path = PathArgument();
        return verbs.Create("inspect", "List the groups in a data folder or backup, with their terms and indexes.", [path], call =>
        {
            if (IsFile(call.Get(path)))
            {
                var backup = SmrBackups.Describe(call.Get(path));
                call.Printer.Result(backup, () => BackupFiles.Print(call.Printer, backup));
                return Task.CompletedTask;
            }

            using var folder = DataFolder.Open(call.Get(path), call.Cancellation);
            var replicas = folder.Replicas.Select(replica => ReplicaSummary.Of(replica, folder.TryReplay(replica))).ToList();
            var format = folder.Format == JournalFormat.Segments ? "segments" : "sqlite";
            Conclude(call, new { JournalFormat = format, Replicas = replicas, folder.Problems }, folder.Problems, () =>
            {
                Print(call.Printer, replicas);
                call.Printer.Line($"Journal format: {format}");
            });
            return Task.CompletedTask;
        });
    }

    public static Command Entries(Verbs verbs)
    {
        var path = PathArgument();
        var group = Parameters.Text("--group", "name", "The group, such as orders.3. Needed if there are several.");
        var member = Parameters.Text("--member", "name", "The member. Needed if a folder has several of the group.");
        var from = Parameters.Count("--from", "index", "The first index. By default, the first after the snapshot.");
        var to = Parameters.Count("--to", "index", "The last index. By default, the last of the log.");
        return verbs.Create("entries", "Show a range of log entries in a data folder or backup.", [path, group, member, from, to], call =>
        {
            var (first, last) = (call.Get(from) ?? 0, call.Get(to) ?? long.MaxValue);
            if (first > last)
                throw new CommandException(ExitCode.Usage, $"--from must not be greater than --to, but was {first}.");
            var (snapshotIndex, log) = IsFile(call.Get(path))
                ? BackupFiles.LogOf(call.Get(path), call.Get(group))
                : LogOf(call, call.Get(path), call.Get(group), call.Get(member));
            if (call.Get(from) <= snapshotIndex && snapshotIndex > 0)
                call.Printer.Warn($"The entries up to {snapshotIndex} are replaced by a snapshot.");
            var entries = log.SkipWhile(entry => entry.Index.Value < first).TakeWhile(entry => entry.Index.Value <= last)
                .Select(EntrySummary.Of).ToList();
            call.Printer.Result(new { SnapshotIndex = snapshotIndex, Entries = entries }, () => Print(call.Printer, entries));
            return Task.CompletedTask;
        });
    }

    public static Command Verify(Verbs verbs)
    {
        var path = PathArgument();
        const string Description = "Check all checksums in a data folder or backup. Exits with 6 if anything is corrupt.";
        return verbs.Create("verify", Description, [path], async call =>
        {
            if (IsFile(call.Get(path)))
            {
                var backup = await BackupFiles.Verify(call, call.Get(path));
                call.Printer.Result(backup, () =>
                {
                    BackupFiles.Print(call.Printer, backup);
                    call.Printer.Line("The backup is intact.");
                });
                return;
            }

            using var folder = DataFolder.Open(call.Get(path), call.Cancellation);
            var result = await call.Printer.WithProgress("Verifying", report => Task.Run(() => FolderCheck.Run(folder, report)));
            var verdict = result.AbsentTables.Count > 0
                ? $" The folder lacks the table files of {string.Join(", ", result.AbsentTables)}. They are lost, unless the node's "
                    + "tables.folder has them."
                : result.Problems.Count == 0 ? " The folder is intact." : "";
            Conclude(call, result, result.Problems, () => call.Printer.Line(
                $"Checked {result.Replicas} replicas, {result.Records} journal records, {result.Entries} log entries and "
                + $"{result.SnapshotFiles} snapshot files.{verdict}"));
        });
    }

    public static Command MigrateJournal(Verbs verbs)
    {
        var path = Parameters.Name("path", "The data folder of a stopped node.");
        return verbs.Create("migrate-journal", "Convert the journal of a stopped node from SQLite to segments.", [path], async call =>
        {
            if (!Paths.IsFolder(call.Get(path)))
                throw new CommandException(ExitCode.Refused, $"{call.Get(path)} is not a folder. Pass a node's data folder.");
            var migrated = await JournalMigration.Run(call, Path.GetFullPath(call.Get(path)));
            call.Printer.Result(
                new { JournalFormat = "segments", Migrated = migrated },
                () => call.Printer.Line(migrated ? "The journal is migrated to segments." : "The journal uses segments already."));
        });
    }

    private static Argument<string> PathArgument() =>
        Parameters.Name("path", "The data folder of a stopped node, or a backup's file or URL.");

    private static bool IsFile(string path)
    {
        if (BackupUrl.Of(path) is not null)
            return true;
        if (!Paths.Exists(path))
            throw new CommandException(ExitCode.Refused, $"{path} does not exist. Pass a node's data folder or a backup file.");
        if (Paths.IsFile(path) && Path.GetFileName(path) is "events.db" or "events.manifest")
            throw new CommandException(ExitCode.Usage, $"{path} is part of a journal. Pass the folder that contains it.");
        return Paths.IsFile(path);
    }

    private static void Conclude(Invocation call, object document, IReadOnlyList<string> problems, Action forPeople)
    {
        call.Result = problems.Count == 0 ? ExitCode.Success : ExitCode.Unhealthy;
        call.Printer.Result(document, () =>
        {
            forPeople();
            foreach (var problem in problems)
                call.Printer.Line($"Problem: {problem}");
        });
    }

    private static (long SnapshotIndex, IEnumerable<Entry> Log) LogOf(Invocation call, string path, string? group, string? member)
    {
        using var folder = DataFolder.Open(path, call.Cancellation);
        var replicas = folder.Replicas.Where(
            each => (group ?? each.Group) == each.Group && (member ?? each.Member) == each.Member).ToList();
        if (replicas is not [var replica])
            throw new CommandException(
                replicas.Count == 0 ? ExitCode.Refused : ExitCode.Usage,
                $"{replicas.Count} replicas in {path} match. Choose one with --group and --member: "
                + string.Join(", ", folder.Replicas.Select(static each => $"{each.Group} ({each.Member})")));
        var log = folder.TryReplay(replica) ?? throw new CommandException(ExitCode.Unhealthy, folder.Problems[^1]);
        return (log.State?.Snapshot?.Id.Index.Value ?? 0, log.State?.Entries ?? []);
    }

    private static void Print(Printer printer, List<ReplicaSummary> replicas) => printer.Table(
        ["Group", "Member", "State", "Epoch", "Term", "Snapshot index", "Last index", "Last term", "Last entry", "Members"],
        replicas.Select(static replica => new object?[]
        {
            replica.Group, replica.Member, replica.State == ReplicaSummary.Unreadable ? Cell.Bad(replica.State) : replica.State,
            replica.Epoch, replica.Term, replica.SnapshotIndex, replica.LastIndex, replica.LastTerm, replica.LastEntryAt, replica.Members,
        }));

    private static void Print(Printer printer, List<EntrySummary> entries) => printer.Table(
        ["Index", "Term", "Time", "Kind", "Bytes", "Session", "Content"],
        entries.Select(static entry => new object?[]
        {
            entry.Index, entry.Term, entry.At, entry.Kind, entry.Payload.Length, entry.Session,
            entry.Content is { Length: > MaxContentCharacters } content ? $"{content[..MaxContentCharacters]}..." : entry.Content,
        }));
}
