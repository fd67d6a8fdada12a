using Akka.Actor;
using Akka.Smr.Model.Settings;

namespace Akka.Smr.Protocol.Backups.Stores;

/// <summary>Finds the store for a path or a URL, without accessing it. Throws <see cref="IOException"/> for an unusable URL.</summary>
internal static class BackupStores
{
    public static IBackupStore OfFolder(string location) =>
        BackupUrl.Of(location) is { } url ? new ObjectStore(url) : new FolderStore(ValueText.ExpandHome(location));

    /// <summary>Returns the folder of a file, and the file's name in it.</summary>
    public static (IBackupStore Store, string Name) OfFile(string location)
    {
        if (BackupUrl.Of(location) is { } url)
        {
            if (url.Key.Length == 0 || location.Split('?')[0].EndsWith('/'))
                throw new IOException($"\"{location}\" names a folder. Append the name of the file.");
            var slash = url.Key.LastIndexOf('/');
            return (new ObjectStore(url with { Key = url.Key[..Math.Max(slash, 0)] }), url.Key[(slash + 1)..]);
        }

        var file = Path.GetFullPath(ValueText.ExpandHome(location));
        return (new FolderStore(Path.GetDirectoryName(file) ?? file), Path.GetFileName(file));
    }

    /// <summary>Runs calls away from the replicas' dispatcher, which neither an object store nor a mount that hangs may block.</summary>
    public static Task<T> InBackground<T>(ActorSystem system, string location, Func<T> calls)
    {
        if (BackupUrl.IsUrl(location))
            return ReadAhead.Start(calls);
        var task = new Task<T>(calls);
        system.Dispatchers.DefaultGlobalDispatcher.Schedule(() => task.RunSynchronously(TaskScheduler.Default));
        return task;
    }

    /// <summary>Creates a small file, and blocks until it is durable. Returns false if it exists and must not be overwritten.</summary>
    public static bool Write(this IBackupStore store, string name, byte[] content, bool overwrite) => store.Create(
        name,
        overwrite,
        stream =>
        {
            stream.Write(content);
            return Task.CompletedTask;
        },
        CancellationToken.None).GetAwaiter().GetResult();

    /// <summary>Returns true if a read has failed because of that one file, so that a retry would not help.</summary>
    public static bool IsUnusableFile(Exception failure) =>
        failure is InvalidDataException or FileNotFoundException or UnauthorizedAccessException or RequestRefusedException;

    /// <summary>Opens a file as a seekable stream.</summary>
    public static Stream OpenRead(string location)
    {
        var (store, name) = OfFile(location);
        return store.OpenRead(name);
    }

    /// <summary>Returns null if the file does not exist.</summary>
    public static Stream? TryOpenRead(string location)
    {
        try
        {
            return OpenRead(location);
        }
        catch (IOException missing) when (missing is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }
}
