using Akka.Shared;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Storage.Tables;

namespace Akka.Smr.Sqlite;

/// <summary>Checks the table file of a stopped replica. Opening a file may change it, so the check reads a temporary copy.</summary>
internal static class OfflineTableCheck
{
    /// <summary>
    /// Returns false if the folder has no such file. Throws <see cref="InvalidDataException"/> if it is corrupt, or ends before an index.
    /// </summary>
    public static bool TryRun(string folder, GroupSettings settings, GroupId group, StorageId owner, long minIndex)
    {
        var temporary = Directory.CreateTempSubdirectory("smr-tables-");
        try
        {
            using var files = new TableFiles(new SqliteTableStorage(temporary.FullName), settings, group, owner);
            var paths = Paths.IsFolder(folder) ? Directory.GetFiles(folder, $"{files.Name}*") : [];
            foreach (var path in paths)
            {
                // Unlike File.Copy, this does not carry over the permissions of a read-only original.
                using var source = File.OpenRead(path);
                using var destination = PrivateFiles.Create(Path.Combine(temporary.FullName, Path.GetFileName(path)));
                source.CopyTo(destination);
            }

            if (paths.Length > 0 && FindDefect(files, minIndex) is { } defect)
            {
                throw new InvalidDataException(
                    $"Its table file {files.Name} is unusable. {defect.Replace(temporary.FullName, folder, StringComparison.Ordinal)}");
            }

            return paths.Length > 0;
        }
        finally
        {
            temporary.Delete(recursive: true);
        }
    }

    private static string? FindDefect(TableFiles files, long minIndex)
    {
        try
        {
            if (files.Open(minIndex) is null)
                return files.Damage ?? $"It ends at entry {files.Summary?.Index ?? 0}, but the journal needs entry {minIndex}.";
            _ = PageSource.All(files.File).Last();
            return null;
        }
        catch (InvalidDataException corrupt)
        {
            return corrupt.Message;
        }
    }
}
