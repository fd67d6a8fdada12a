using Akka.Actor;
using Akka.Event;
using Akka.Shared;
using Akka.Smr.Protocol.Backups.Stores;
using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Clients;

/// <summary>Writes a backup to a file or URL, where it appears only when it is complete and durable.</summary>
internal static class BackupWriter
{
    // The replica that is being read may restart, which forces a new attempt.
    private const int Attempts = 3;

    private const string WalSuffix = "-wal";

    /// <summary>Writes the file and logs the result.</summary>
    public static Task<BackupInfo> ToFile(
        ActorSystem system, string file, Func<Stream, Task<BackupInfo>> write, CancellationToken cancellationToken) =>
        Logged(system, $"\"{file}\"", Write(file, write, cancellationToken));

    /// <summary>Logs one line when a backup has succeeded.</summary>
    public static async Task<BackupInfo> Logged(ActorSystem system, string destination, Task<BackupInfo> backup)
    {
        var info = await backup.ConfigureAwait(false);
        var names = string.Join(", ", info.Groups.Select(static group => group.Region ?? group.Group).Distinct());
        var what = info.IsOfCluster ? $"The cluster ({names}) was backed up"
            : info.Region is null ? $"Group {info.Groups[0].Group} was backed up at index {info.Groups[0].Index}"
            : $"Region {info.Region} was backed up with {info.Groups.Count(group => group.Region == info.Region)} shards"
                + (names == info.Region ? "" : $", in one cut of {names},");
        Logging.GetLogger(system, typeof(SmrClient)).Info(
            "{0} to {1}: {2} bytes in {3:F1} s, id {4}.",
            what, destination, info.FileBytes, (system.Scheduler.Now - info.TakenAt).TotalSeconds, info.Id);
        return info;
    }

    /// <summary>Writes the file. If the backup is rejected after it has written data, it starts over.</summary>
    public static async Task<BackupInfo> Write(
        string file, Func<Stream, Task<BackupInfo>> write, CancellationToken cancellationToken = default)
    {
        var (store, name) = BackupStores.OfFile(file);
        file = store.LocationOf(name);
        if (store is FolderStore && !Paths.IsFolder(Path.GetDirectoryName(file)))
            throw new DirectoryNotFoundException($"Cannot write the backup to \"{file}\": its folder does not exist. Create it.");
        if (store is FolderStore ? IsOtherFile(file) : await IsOtherObject(file).WaitAsync(cancellationToken).ConfigureAwait(false))
        {
            throw new IOException(
                $"Cannot write the backup to \"{file}\": the file exists and is not a backup, so its data would be lost. "
                + "Choose another path, or delete the file if it is no longer needed.");
        }

        for (var attempt = 1; ; attempt++)
        {
            var (info, hasWritten) = (default(BackupInfo), false);
            try
            {
                await store.Create(name, overwrite: true, Fill, cancellationToken).ConfigureAwait(false);
                return info!;
            }
            catch (SmrRejectedException) when (attempt < Attempts && hasWritten)
            {
                // The store has discarded the data.
            }

            async Task Fill(Stream stream)
            {
                try
                {
                    info = await write(stream).ConfigureAwait(false);
                }
                catch (SmrRejectedException)
                {
                    hasWritten = stream.Position > 0;
                    throw;
                }
            }
        }
    }

    private static bool IsOtherFile(string file) => Paths.IsFile(file) && (IsOpenDatabase(file) || !BackupHeader.IsEmptyOrBackup(file));

    // The caller may be an actor, which must not wait for the network.
    private static Task<bool> IsOtherObject(string url) => Task.Run(() =>
    {
        using var existing = BackupStores.TryOpenRead(url);
        return existing is not null && !BackupHeader.IsEmptyOrBackup(existing);
    });

    // The files of an open SQLite database are recognized by their names. The write-ahead log may be empty, and closing a handle of the
    // database would release all POSIX locks that this process holds on it.
    private static bool IsOpenDatabase(string file) =>
        Paths.IsFile(file + WalSuffix) || (file.EndsWith(WalSuffix, StringComparison.Ordinal) && Paths.IsFile(file[..^WalSuffix.Length]));
}
