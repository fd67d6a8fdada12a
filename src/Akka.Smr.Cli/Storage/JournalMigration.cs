using Akka.Persistence.Log.FileSystem;
using Akka.Persistence.Log.Folders;
using Akka.Smr.Cli.Commands;

namespace Akka.Smr.Cli.Storage;

/// <summary>Migrates the journal of a stopped node, as the setting <c>akka.persistence.log.migrate</c> does at a start.</summary>
internal static class JournalMigration
{
    /// <summary>Returns false without changing anything if the journal uses segments already.</summary>
    public static async Task<bool> Run(Invocation call, string path)
    {
        if (DataFolder.FormatOf(path) == JournalFormat.Segments)
            return false;
        await call.Confirm($"The journal in {path} will be converted to segments. That cannot be undone.");
        using var locked = PhysicalDisk.Instance.LockFolder(path)
            ?? throw new CommandException(ExitCode.Refused, $"{path} is in use. Stop its node first.");

        // A node may have migrated the folder before the lock was taken.
        if (DataFolder.FormatOf(path) == JournalFormat.Segments)
            return false;
        return await call.Printer.WithProgress("Migrating", report => Task.Run(() =>
        {
            var folder = new JournalFolder(path, PhysicalDisk.Instance);
            folder.Migrate(JournalOptions.Default.SegmentBytes, (done, total) =>
            {
                if (call.Cancellation.IsCancellationRequested)
                    throw new CommandException(ExitCode.Interrupted, "Interrupted. The journal still has all events in SQLite.");
                report(done, total);
            });

            // Opening the journal writes its final manifest.
            folder.Open(JournalOptions.Default).Dispose();
            return true;
        }));
    }
}
