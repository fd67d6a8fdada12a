using System.Runtime.InteropServices;

namespace Akka.Shared;

/// <summary>Measures the volume that holds a folder. This file is compiled into each assembly that needs it.</summary>
internal static class VolumeSpace
{
    /// <summary>Returns the bytes that this user may still write, and the size of the volume.</summary>
    /// <exception cref="IOException">The folder does not exist, or cannot be measured.</exception>
    public static (long Free, long Total) Of(string folder)
    {
        if (!OperatingSystem.IsWindows())
        {
            var volume = new DriveInfo(folder);
            return (volume.AvailableFreeSpace, volume.TotalSize);
        }

        // DriveInfo would measure the root of the drive, although a volume may be mounted in the folder, and it refuses network shares.
        return GetDiskFreeSpaceExW(DurableFiles.LongPath(folder).TrimEnd('\\') + '\\', out var free, out var total, out _)
            ? (free, total)
            : throw new IOException($"Cannot measure the volume of {folder}: {Marshal.GetLastPInvokeErrorMessage()}");
    }

    [DllImport("kernel32", SetLastError = true, CharSet = CharSet.Unicode)]
    private static extern bool GetDiskFreeSpaceExW(string folder, out long availableBytes, out long totalBytes, out long freeBytes);
}
