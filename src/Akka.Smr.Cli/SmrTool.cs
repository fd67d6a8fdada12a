using System.CommandLine;
using System.CommandLine.Help;
using Akka.Smr.Cli.Commands;
using Akka.Smr.Cli.Import;
using Akka.Smr.Cli.Output;
using Akka.Smr.Cli.Server;
using Akka.Smr.Model.Settings;

namespace Akka.Smr.Cli;

/// <summary>Parses a command line and runs its command.</summary>
internal static class SmrTool
{
    public static async Task<int> Run(IReadOnlyList<string> arguments, Terminal terminal, CancellationToken cancellationToken)
    {
        // Without response files, an aggregate id may start with '@'.
        var parsed = Define(terminal).Parse(
            arguments.Count == 0 ? ["--help"] : arguments, new ParserConfiguration { ResponseFileTokenReplacer = null });
        if (parsed.Errors.Count > 0)
        {
            var problems = string.Join(" ", parsed.Errors.Select(static error => error.Message).Distinct());
            foreach (var refused in arguments.Where(static argument => BackupUrl.ProblemOf(argument) is not null))
                problems = problems.Replace(refused, "(a URL that may hold a secret)", StringComparison.Ordinal);
            var usage = new CommandException(ExitCode.Usage, $"{problems} See: {PathOf(parsed.CommandResult.Command)} --help");
            return (int)new Printer(terminal, arguments.Contains("--json")).Report(usage);
        }

        var invocation =
            new InvocationConfiguration { Output = terminal.Out, Error = terminal.Error, EnableDefaultExceptionHandler = false };

        // After a signal, a node hands over its leadership and takes a snapshot.
        if (parsed.CommandResult.Command.Name is "serve" or "dev")
            invocation.ProcessTerminationTimeout = TimeSpan.FromMinutes(2);
        return await parsed.InvokeAsync(invocation, cancellationToken);
    }

    /// <summary>Creates the tree of all commands.</summary>
    public static Command Define(Terminal terminal)
    {
        var verbs = new Verbs(terminal);
        var root = new Command("smr", "Operates the groups and regions of an Akka.Smr cluster, and checks their stored data.")
        {
            ServeCommand.Define(verbs),
            DevCommand.Define(verbs),
            StatusCommand.Define(verbs),
            MembersCommands.Define(verbs),
            GroupCommands.Transfer(verbs),
            GroupCommands.Snapshot(verbs),
            ScrubCommand.Define(verbs),
            DivergedCommands.Define(verbs),
            RegionCommands.Define(verbs),
            ProjectionCommands.Define(verbs),
            ScaleCommand.Define(verbs),
            DataCommands.Aggregate(verbs),
            DataCommands.Events(verbs),
            new TopicsCommands(verbs).Define(),
            JournalCommand.Define(verbs),
            ImportEtcdCommand.Define(verbs),
            BackupCommand.Define(verbs),
            ArchiveCommand.Define(verbs),
            RecoveryCommands.Survivors(verbs),
            RecoveryCommands.Recover(verbs),
            DiscardCommands.Define(verbs),
            SetAsideCommands.OfActor(verbs),
            RestoredCommand.Define(verbs),
            RecoveryCommands.Resume(verbs),
            SiteCommands.Define(verbs),
            ValidatorCommands.Define(verbs),
            LedgerCommands.Define(verbs),
            StorageCommands.Inspect(verbs),
            StorageCommands.Entries(verbs),
            StorageCommands.Verify(verbs),
            StorageCommands.MigrateJournal(verbs),
        };
        foreach (var option in verbs.Options.All.Append(new HelpOption()).Append(new VersionOption()))
            root.Options.Add(option);
        return root;
    }

    private static string PathOf(Command command) =>
        command.Parents.OfType<Command>().FirstOrDefault() is { } parent ? $"{PathOf(parent)} {command.Name}" : command.Name;
}
