namespace Akka.Persistence.Log.FileSystem;

/// <summary>
/// The file system operations that are needed outside SQLite. All methods throw <see cref="IOException"/> or
/// <see cref="UnauthorizedAccessException"/> on failure. Creating, renaming or deleting a file is durable only after
/// <see cref="FlushFolder"/>.
/// </summary>
internal interface IDisk
{
    /// <summary>Durably creates a folder and its parents.</summary>
    void CreateFolder(string path);

    /// <summary>Locks a folder until the result is disposed. Returns null if it is locked already.</summary>
    IDisposable? LockFolder(string path);

    /// <summary>
    /// Locks a database as SQLite does, without reading it, until the result is disposed. Returns null if another process uses it.
    /// This process must not have the database open: releasing this lock releases all of the process's locks on the file.
    /// </summary>
    IDisposable? LockDatabase(string path);

    /// <summary>Returns the names of the files in a folder; none if the folder is missing.</summary>
    IReadOnlyList<string> Files(string folder);

    /// <summary>Returns the paths of the folders in a folder; none if the folder is missing.</summary>
    IReadOnlyList<string> Folders(string folder);

    /// <summary>Returns the available and the total bytes of a folder's file system; -1 if they are unknown.</summary>
    (long Free, long Total) SpaceOf(string folder);

    /// <summary>Returns true if a file is empty or missing.</summary>
    bool IsEmpty(string path);

    /// <summary>Reads a whole file, or returns null if it does not exist.</summary>
    byte[]? Read(string path);

    /// <summary>Opens an existing file. Close it before it is renamed or deleted, as Windows requires.</summary>
    IDiskFile Open(string path, FileAccess access);

    /// <summary>Creates or empties a file, and opens it for reading and writing.</summary>
    IDiskFile CreateFile(string path);

    /// <summary>Creates or overwrites a file, and flushes it.</summary>
    void Write(string path, ReadOnlySpan<byte> head, ReadOnlySpan<byte> body);

    /// <summary>Atomically renames a file, replacing the target.</summary>
    void Move(string from, string to);

    /// <summary>Deletes a file if it exists.</summary>
    void Delete(string path);

    /// <summary>Deletes a folder if it is empty.</summary>
    void DeleteFolder(string path);

    /// <summary>Flushes a folder's entries.</summary>
    void FlushFolder(string path);
}
