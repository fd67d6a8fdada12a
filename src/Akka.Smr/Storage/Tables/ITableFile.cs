namespace Akka.Smr.Storage.Tables;

/// <summary>Receives an entry, and returns true to get the next. The spans are valid only during the call.</summary>
internal delegate bool EntryVisitor(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value);

/// <summary>
/// Reads a map from bytes to bytes, which is ordered by the unsigned bytes of its keys. All table file operations throw
/// <see cref="InvalidDataException"/> if the file is corrupt, and <see cref="IOException"/> for any other failure.
/// </summary>
internal interface ITableReader
{
    /// <summary>Visits the entries from a key upwards, or those below the key downwards. The visitor must not use the file.</summary>
    void Visit(ReadOnlySpan<byte> start, bool descending, EntryVisitor visit);
}

/// <summary>Changes a table file inside a transaction. Reads see the transaction's own changes. Keys and values are never empty.</summary>
internal interface ITableWriter : ITableReader
{
    void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value);

    /// <summary>Like <see cref="Put"/>, for keys that the file does not have.</summary>
    void Add(ReadOnlySpan<(byte[] Key, byte[] Value)> entries)
    {
        foreach (var (key, value) in entries)
            Put(key, value);
    }

    void RemoveRange(ReadOnlySpan<byte> from, ReadOnlySpan<byte> toExclusive);
}

/// <summary>A reader for another thread. From its first read until <see cref="Release"/>, it sees no later transaction.</summary>
internal interface ITableView : ITableReader, IDisposable
{
    void Release();
}

/// <summary>The storage engine's side of one replica's tables. Disposing it also closes its views.</summary>
internal interface ITableFile : ITableReader, IDisposable
{
    /// <summary>True if a view has kept the values that a transaction has removed or replaced on the disk.</summary>
    bool HasRemovedValues { get; }

    /// <summary>Overwrites those values, unless a view still needs them. It waits for no view.</summary>
    void Scrub();

    /// <summary>Runs a transaction, which is atomic, and durable when the call returns. An exception rolls it back.</summary>
    void Write(Action<ITableWriter> write);

    ITableView OpenView();

    /// <summary>Makes the page caches follow a size, which the file and its views request before each transaction.</summary>
    void LimitCache(Func<long> bytes)
    {
    }
}

/// <summary>The table files of a node. A file must be closed before it is replaced, renamed or deleted.</summary>
internal interface ITableStorage
{
    /// <summary>Why removed values can stay in the files, with the remedy; null if they cannot.</summary>
    string? ErasureWarning => null;

    /// <summary>False if the engine cannot run in this process.</summary>
    bool IsAvailable => true;

    /// <summary>Returns the names of all files, in ordinal order.</summary>
    IReadOnlyList<string> List();

    /// <summary>Opens a file, and creates it if it is missing.</summary>
    ITableFile Open(string name, long cacheBytes);

    /// <summary>Renames a file, replacing the target. After a crash, the source is intact under one of the two names.</summary>
    void Replace(string from, string to);

    /// <summary>Deletes a file if it exists.</summary>
    void Delete(string name);
}
