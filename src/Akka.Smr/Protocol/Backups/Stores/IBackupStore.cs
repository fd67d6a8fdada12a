namespace Akka.Smr.Protocol.Backups.Stores;

/// <summary>
/// A folder on a disk or in an object store. All members are thread-safe, may block, and throw <see cref="IOException"/> or
/// <see cref="UnauthorizedAccessException"/>. Do not call them on the dispatcher of the replicas.
/// </summary>
internal interface IBackupStore
{
    /// <summary>Returns the path or URL of a file or subfolder.</summary>
    string LocationOf(string name);

    /// <summary>Returns the names of the complete files that start with a prefix, in ordinal order. A missing folder has none.</summary>
    IReadOnlyList<string> List(string prefix);

    /// <summary>Opens a seekable stream. Throws <see cref="FileNotFoundException"/> if the file does not exist.</summary>
    Stream OpenRead(string name);

    /// <summary>Returns a call that works like <see cref="OpenRead"/>, and does not download again what this one has downloaded.</summary>
    /// <param name="name">The file.</param>
    /// <param name="copies">Receives the whole of an object, if it has room. With null, only the start is kept, in memory.</param>
    Func<Stream> Fetch(string name, LocalCopies? copies);

    /// <summary>
    /// Creates a file, which appears only when it is complete and durable. Returns false if it exists and must not be overwritten. On a
    /// disk, this creates the folder, and completes synchronously if <paramref name="write"/> does.
    /// </summary>
    Task<bool> Create(string name, bool overwrite, Func<Stream, Task> write, CancellationToken cancellationToken);

    /// <summary>Deletes a file, if it exists.</summary>
    void Delete(string name);

    /// <summary>Deletes what interrupted calls of <see cref="Create"/> have left for the matching names. A running call may fail.</summary>
    void DeleteUnfinished(string prefix, Func<string, bool> matches);
}
