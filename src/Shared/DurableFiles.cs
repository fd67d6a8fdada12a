using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Akka.Shared;

/// <summary>
/// Flushes files and folders through the operating system and checks the result. .NET's own flush methods return normally when
/// <c>fsync</c> fails (seen on 10.0.12), and .NET cannot open a folder. This file is compiled into each assembly that needs it.
/// </summary>
internal static class DurableFiles
{
    private const string SkipVariable = "SMR_ALLOW_UNFLUSHED_FOLDERS";

    // These errno values are the same on Linux, macOS and FreeBSD.
    private const int Interrupted = 4;
    private const int BadDescriptor = 9;
    private const int AccessDenied = 13;
    private const int InvalidArgument = 22;
    private const int InappropriateControl = 25;

    private const int FullFsync = 51;
    private const int MoveReplaceExisting = 1;
    private const int MoveWriteThrough = 8;

    // GENERIC_WRITE and FILE_FLAG_BACKUP_SEMANTICS. FileShare and FileMode.Open have the values that Windows uses.
    private const int GenericWrite = 0x40000000;
    private const int BackupSemantics = 0x02000000;

    // The ERROR_ codes with these names.
    private const int WindowsInvalidFunction = 1;
    private const int WindowsAccessDenied = 5;
    private const int WindowsSharingViolation = 32;
    private const int WindowsNotSupported = 50;
    private const int WindowsInvalidParameter = 87;
    private const int MaxPauseMilliseconds = 512;

    private static int NotSupported => OperatingSystem.IsLinux() ? 95 : 45;

    private static int CloseOnExec => OperatingSystem.IsLinux() ? 0x80000 : OperatingSystem.IsFreeBSD() ? 0x100000 : 0x1000000;

    /// <summary>Writes a file's data to the disk. Throws <see cref="IOException"/> if the disk does not confirm it.</summary>
    public static void Flush(SafeFileHandle file, string path)
    {
        var error = OperatingSystem.IsWindows() ? (FlushFileBuffers(file) ? 0 : Marshal.GetLastPInvokeError()) : Sync(file);
        if (error != 0)
            throw FlushFailure(path, error);
    }

    /// <summary>
    /// Writes a file's data and length to the disk, but on Linux not its modification time, which would cost a second disk write. Throws
    /// <see cref="IOException"/> if the disk does not confirm it.
    /// </summary>
    public static void FlushData(SafeFileHandle file, string path)
    {
        if (!OperatingSystem.IsLinux())
        {
            Flush(file, path);
            return;
        }

        while (fdatasync(file) != 0)
        {
            if (Marshal.GetLastPInvokeError() is not Interrupted and var error)
                throw FlushFailure(path, error);
        }
    }

    /// <summary>Writes a stream's buffer and its file to the disk. Throws <see cref="IOException"/> if that fails.</summary>
    public static void Flush(FileStream file)
    {
        file.Flush();
        Flush(file.SafeFileHandle, file.Name);
    }

    /// <summary>Renames a file atomically, replacing the target. The new name is durable after <see cref="FlushFolder"/>.</summary>
    public static void Replace(string from, string to)
    {
        if (!OperatingSystem.IsWindows())
        {
            File.Move(from, to, overwrite: true);
            return;
        }

#pragma warning disable RS0030 // The caller is a thread that blocks on the disk anyway.
        var error = RetryWhileInUse(
            () => MoveFileExW(LongPath(from), LongPath(to), MoveReplaceExisting | MoveWriteThrough) ? 0 : Marshal.GetLastPInvokeError(),
            Thread.Sleep);
#pragma warning restore RS0030
        if (error != 0)
            throw new IOException($"Cannot rename {from} to {to}: {Marshal.GetPInvokeErrorMessage(error)}");
    }

    /// <summary>
    /// Repeats a call for about a second while Windows reports that a file is in use, because virus scanners and indexers briefly open each
    /// new file. Returns the last error number, or 0.
    /// </summary>
    /// <param name="call">Returns an error number of Windows, or 0.</param>
    /// <param name="pause">Waits for a number of milliseconds.</param>
    public static int RetryWhileInUse(Func<int> call, Action<int> pause)
    {
        for (var milliseconds = 1; ; milliseconds *= 2)
        {
            var error = call();
            if (error is not (WindowsAccessDenied or WindowsSharingViolation) || milliseconds > MaxPauseMilliseconds)
                return error;
            pause(milliseconds);
        }
    }

    /// <summary>Creates a folder and its missing parents, and writes each new name to the disk.</summary>
    public static void CreateFolder(string path)
    {
        if (Paths.IsFolder(path) || Path.GetDirectoryName(path) is not { } parent)
            return;
        CreateFolder(parent);
        PrivateFiles.CreateFolder(path);
        try
        {
            FlushFolder(parent);
        }
        catch (IOException) when (!Directory.EnumerateFileSystemEntries(path).Any())
        {
            // Otherwise the next call would find the folder and assume that it is durable.
            Directory.Delete(path);
            throw;
        }
    }

    /// <summary>Writes a folder's entries to the disk. Throws <see cref="IOException"/> if the system confirms that in no way.</summary>
    public static void FlushFolder(string path)
    {
        var isFlushed = OperatingSystem.IsWindows() ? TryFlushFolderOnWindows(path) : TryFlushFolderOnUnix(path);
        if (!isFlushed && Environment.GetEnvironmentVariable(SkipVariable) != "1")
            FlushThroughFile(path);
    }

    /// <summary>
    /// Takes the place of a folder flush that is unsupported or forbidden. It flushes a new file in the folder, which makes a journaling
    /// file system commit its earlier changes. On Linux it also flushes that file's whole file system.
    /// </summary>
    public static void FlushThroughFile(string folder)
    {
        try
        {
            var path = Path.Combine(folder, $".flush-{Path.GetRandomFileName()}");
            using var file = PrivateFiles.Open(path, FileMode.CreateNew, FileAccess.Write, FileShare.Delete, FileOptions.DeleteOnClose);
            Flush(file);
            if (OperatingSystem.IsLinux() && syncfs(file.SafeFileHandle) != 0)
                throw FlushFailure(path, Marshal.GetLastPInvokeError());
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new IOException(
                $"The system refuses to flush the folder {folder}, and flushing a new file in it has failed: {failure.Message} Give the "
                + "process full access to the folder, or use another file system. To accept that a power cut can lose acknowledged data, "
                + $"set the environment variable {SkipVariable} to 1.",
                failure);
        }
    }

    /// <summary>Opens a folder on Unix; child processes do not inherit it. Returns null if the process may not read the folder.</summary>
    public static SafeFileHandle? OpenFolder(string path)
    {
        while (true)
        {
            var folder = open(Encoding.UTF8.GetBytes(path + '\0'), CloseOnExec);
            if (folder >= 0)
                return new SafeFileHandle(folder, ownsHandle: true);
            var error = Marshal.GetLastPInvokeError();
            if (error == AccessDenied)
                return null;
            if (error != Interrupted)
                throw new IOException($"Cannot open the folder {path}: {Marshal.GetPInvokeErrorMessage(error)}.");
        }
    }

    private static bool TryFlushFolderOnUnix(string path)
    {
        using var folder = OpenFolder(path);
        if (folder is null)
            return false;
        var error = Sync(folder);
        if (error is not (0 or InvalidArgument or BadDescriptor) && error != NotSupported)
            throw FlushFailure(path, error);
        return error == 0;
    }

    /// <summary>Flushing a folder's handle persists its entries and flushes the device ([MS-FSA], section 2.1.5.7).</summary>
    private static bool TryFlushFolderOnWindows(string path)
    {
        using var folder = CreateFileW(
            LongPath(path), GenericWrite, FileShare.ReadWrite | FileShare.Delete, security: 0, FileMode.Open, BackupSemantics, template: 0);
        var error = !folder.IsInvalid && FlushFileBuffers(folder) ? 0 : Marshal.GetLastPInvokeError();
        var isUnsupported = error is WindowsInvalidFunction or WindowsNotSupported or WindowsInvalidParameter;
        if (!isUnsupported && error is not (0 or WindowsAccessDenied or WindowsSharingViolation))
            throw FlushFailure(path, error);
        return error == 0;
    }

    /// <summary>Returns errno, or 0. Only an interrupted call is retried: after a real failure, a second call reports success.</summary>
    private static int Sync(SafeFileHandle file)
    {
        // On macOS, fsync leaves the data in the drive's cache. Some file systems offer nothing better.
        var isFull = OperatingSystem.IsMacOS();
        while ((isFull ? fcntl(file, FullFsync) : fsync(file)) != 0)
        {
            var error = Marshal.GetLastPInvokeError();
            if (isFull && (error is InvalidArgument or InappropriateControl || error == NotSupported))
                isFull = false;
            else if (error != Interrupted)
                return error;
        }

        return 0;
    }

    private static IOException FlushFailure(string path, int error) => new(
        $"Cannot flush {path} to the disk: {Marshal.GetPInvokeErrorMessage(error).TrimEnd('.')}. The data is not stored safely. " +
        "Check the disk and its free space.");

    /// <summary>Returns the form of a path that Windows accepts at any length.</summary>
    public static string LongPath(string path) => Path.GetFullPath(path) switch
    {
        ['\\', '\\', '?' or '.', '\\', ..] and var device => device,
        ['\\', '\\', .. var share] => $@"\\?\UNC\{share}",
        var local => $@"\\?\{local}",
    };

    // DllImport, because LibraryImport would require unsafe code in every project that compiles this file.
    [DllImport("libc", SetLastError = true)]
    private static extern int open(byte[] path, int flags);

    [DllImport("libc", SetLastError = true)]
    private static extern int fsync(SafeFileHandle file);

    [DllImport("libc", SetLastError = true)]
    private static extern int fdatasync(SafeFileHandle file);

    [DllImport("libc", SetLastError = true)]
    private static extern int syncfs(SafeFileHandle file);

    [DllImport("libc", SetLastError = true)]
    private static extern int fcntl(SafeFileHandle file, int command);

    [DllImport("kernel32", SetLastError = true)]
    private static extern bool FlushFileBuffers(SafeFileHandle file);

    [DllImport("kernel32", SetLastError = true, CharSet = CharSet.Unicode)]
    private static extern SafeFileHandle CreateFileW(
        string path, int access, FileShare share, nint security, FileMode mode, int flags, nint template);

    [DllImport("kernel32", SetLastError = true, CharSet = CharSet.Unicode)]
    private static extern bool MoveFileExW(string from, string to, int flags);
}
