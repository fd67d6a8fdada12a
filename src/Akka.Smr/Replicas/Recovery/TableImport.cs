using Akka.Smr.Raft.Membership;
using Akka.Smr.Storage.Tables;

namespace Akka.Smr.Replicas.Recovery;

/// <summary>
/// Copies the tables of a backup or a survivor into the files of a successor. A survivor's own file is left as it is, because the journal
/// refers to it until the founding record is stored.
/// </summary>
internal static class TableImport
{
    /// <summary>Copies one page in each step. Returns the index of the checkpoint in the last step, and null before.</summary>
    public static IEnumerable<long?> Run(
        ITableStorage storage, GroupSettings settings, StorageId owner, FoundingSource source, GroupId successor)
    {
        using var earlier = new TableFiles(storage, settings, source.Group, owner);
        if (source.Backup is null && earlier.Open(source.Snapshot!.Id.Index.Value) is null)
        {
            throw new InvalidDataException(
                $"The table file {earlier.Name} is missing, outdated or corrupt. {earlier.Damage} Stop this node and recover from the "
                + "other survivors, or restore a backup.");
        }

        using var files = new TableFiles(storage, settings, successor, owner);
        files.DeleteFile();
        files.DeleteCopy();
        var copy = files.Copy(mustBeFull: true);
        foreach (var page in source.Backup is { } backup ? PageSource.FromBackup(backup) : PageSource.All(earlier.File))
        {
            copy.Apply(page);
            yield return page.Summary?.Index;
        }
    }
}
