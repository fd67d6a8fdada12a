using System.Runtime.InteropServices;
using Akka.Shared;
using Microsoft.Win32.SafeHandles;

namespace Akka.Persistence.Log.FileSystem;

/// <summary>
/// Exclusive use of a folder. On Unix the folder itself is locked, which holds even if the file <c>lock</c> is deleted or .NET's file
/// locking is turned off. That file is locked as well: Windows and version 1.0.0 rely on it.
/// </summary>
internal sealed class FolderLock : IDisposable
{
    private const int ExclusiveWithoutWaiting = 2 | 4;
    private const int Unlock = 8;
    private const int WindowsSharingViolation = unchecked((int)0x80070020);

    private SafeFileHandle? _folder;
    private FileStream? _file;

    private FolderLock()
    {
    }

    /// <summary>The errno of a call that found a lock taken. On Unix, .NET reports errno as an exception's HResult.</summary>
    public static int WouldBlock => OperatingSystem.IsLinux() ? 11 : 35;

    /// <summary>Locks an existing folder. Returns null if it is locked already, and throws for any other obstacle.</summary>
    public static FolderLock? TryAcquire(string path)
    {
        var held = new FolderLock();
        var isAcquired = false;
        try
        {
            isAcquired = held.TryLockFolder(path) && held.TryLockFile(Path.Combine(path, "lock"));
            return isAcquired ? held : null;
        }
        finally
        {
            if (!isAcquired)
                held.Dispose();
        }
    }

    public void Dispose()
    {
        _file?.Dispose();

        // Closing is not enough: a child process shares the descriptor between its fork and its exec.
        if (_folder is { IsClosed: false })
            _ = flock(_folder, Unlock);
        _folder?.Dispose();
    }

    /// <summary>A file system that cannot lock folders is accepted: the lock file and SQLite's lock remain.</summary>
    private bool TryLockFolder(string path)
    {
        _folder = OperatingSystem.IsWindows() ? null : DurableFiles.OpenFolder(path);
        return _folder is null || flock(_folder, ExclusiveWithoutWaiting) == 0 || Marshal.GetLastPInvokeError() != WouldBlock;
    }

    private bool TryLockFile(string path)
    {
        try
        {
            _file = PrivateFiles.Open(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
            return true;
        }
        catch (IOException failure) when (failure.HResult == (OperatingSystem.IsWindows() ? WindowsSharingViolation : WouldBlock))
        {
            return false;
        }
    }

    [DllImport("libc", SetLastError = true)]
    private static extern int flock(SafeFileHandle file, int operation);
}
