namespace Akka.Persistence.Log.FileSystem;

/// <summary>
/// What is needed of a file system beside SQLite. Everything throws <see cref="IOException"/> or <see cref="UnauthorizedAccessException"/> where the
/// disk refuses. What is made, renamed or deleted is only safe after <see cref="FlushFolder"/>.
/// </summary>
internal interface IDisk
{
    /// <summary>Makes a folder, with those above it, for good.</summary>
    void CreateFolder(string path);

    /// <summary>Locks a folder until the result is disposed. Returns null if it is locked already.</summary>
    IDisposable? LockFolder(string path);

    /// <summary>
    /// Locks a database as SQLite does, without reading it, until the result is disposed. Returns null if another process uses it.
    /// This process must not have the database open: releasing this lock releases all of the process's locks on the file.
    /// </summary>
    IDisposable? LockDatabase(string path);

    /// <summary>The names of the files in a folder; none if it is missing.</summary>
    IReadOnlyList<string> Files(string folder);

    /// <summary>Whether a file has no bytes, or is missing.</summary>
    bool IsEmpty(string path);

    /// <summary>Gives a whole file, or null if there is none.</summary>
    byte[]? Read(string path);

    /// <summary>Writes a file anew and flushes it.</summary>
    void Write(string path, ReadOnlySpan<byte> head, ReadOnlySpan<byte> body);

    /// <summary>Puts a file in the place of another one, whole or not at all.</summary>
    void Move(string from, string to);

    /// <summary>Deletes a file, if it is there.</summary>
    void Delete(string path);

    /// <summary>Deletes a folder if it is empty.</summary>
    void DeleteFolder(string path);

    /// <summary>Flushes the names in a folder.</summary>
    void FlushFolder(string path);
}
