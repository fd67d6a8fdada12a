using Akka.Shared;

namespace Akka.Smr.Protocol.Backups.Stores;

/// <summary>A folder on a disk. A file is written under a temporary name, which also excludes a second writer.</summary>
internal sealed class FolderStore(string folder) : IBackupStore
{
    private const string Unfinished = ".part";

    public string LocationOf(string name) => Path.Combine(folder, name);

    public IReadOnlyList<string> List(string prefix) =>
        [.. Names(prefix).Where(static name => !IsUnfinished(name)).Order(StringComparer.Ordinal)];

    public Stream OpenRead(string name) =>
        PrivateFiles.Open(LocationOf(name), FileMode.Open, FileAccess.Read, FileShare.Read | FileShare.Delete);

    public Func<Stream> Fetch(string name, LocalCopies? copies) => () => OpenRead(name);

    public async Task<bool> Create(string name, bool overwrite, Func<Stream, Task> write, CancellationToken cancellationToken)
    {
        var file = Path.GetFullPath(LocationOf(name));
        var parent = Path.GetDirectoryName(file)!;
        DurableFiles.CreateFolder(parent);

        // This fails if another writer has the file open, which must then not be deleted.
        var stream = PrivateFiles.Open(file + Unfinished, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        var isRenamed = false;
        try
        {
            if (!overwrite && Paths.Exists(file))
                return false;
            if (stream.CanSeek)
                stream.SetLength(0);
            await write(stream).ConfigureAwait(false);
            DurableFiles.Flush(stream);

            // The lock keeps a second writer out until the file exists. Windows cannot rename an open file, which has the same effect.
            if (overwrite || OperatingSystem.IsWindows())
                stream.Close();
            DurableFiles.Replace(file + Unfinished, file);
            isRenamed = true;
        }
        finally
        {
            Close(stream, delete: !isRenamed);
        }

        DurableFiles.FlushFolder(parent);
        return true;
    }

    public void Delete(string name)
    {
        if (Paths.Exists(LocationOf(name)))
            File.Delete(LocationOf(name));
    }

    public void DeleteUnfinished(string prefix, Func<string, bool> matches)
    {
        foreach (var name in Names(prefix).Where(name => IsUnfinished(name) && matches(name[..^Unfinished.Length])))
            Delete(name);
    }

    private static bool IsUnfinished(string name) => name.EndsWith(Unfinished, StringComparison.Ordinal);

    // Closing writes the buffer, which fails on a full disk.
    private static void Close(FileStream stream, bool delete)
    {
        try
        {
            stream.Close();
        }
        finally
        {
            if (delete)
                File.Delete(stream.Name);
        }
    }

    private IEnumerable<string> Names(string prefix) =>
        Paths.Exists(folder) ? Directory.GetFiles(folder, $"{prefix}*").Select(static file => Path.GetFileName(file)) : [];
}
