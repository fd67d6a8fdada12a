using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Akka.Shared;

/// <summary>Evicts files from the operating system's cache, so that a check reads what the disk has.</summary>
internal static class PageCache
{
    private const int DontNeed = 4;

    /// <summary>Evicts the flushed pages within a file's first bytes, or all of them for 0. Has an effect only on 64-bit Linux.</summary>
    public static void Drop(SafeFileHandle file, long length)
    {
        if (OperatingSystem.IsLinux() && Environment.Is64BitProcess)
            _ = posix_fadvise(file, 0, length, DontNeed);
    }

    [DllImport("libc")]
    private static extern int posix_fadvise(SafeFileHandle file, long offset, long length, int advice);
}
