namespace Akka.Persistence.Log.FileSystem;

/// <summary>Classifies the failures of an <see cref="IDisk"/>. On Unix, .NET reports errno as an exception's HResult.</summary>
internal static class DiskErrors
{
    /// <summary>ENOSPC.</summary>
    public const int NoSpace = 28;

    /// <summary>EIO.</summary>
    public const int InputOutput = 5;

    private const int WindowsCrc = unchecked((int)0x80070017);
    private const int WindowsHandleDiskFull = unchecked((int)0x80070027);
    private const int WindowsDiskFull = unchecked((int)0x80070070);

    private static int QuotaExceeded => OperatingSystem.IsLinux() ? 122 : 69;

    /// <summary>True if a call lacked space, and can be repeated. A failed flush never counts, because it cannot be repeated.</summary>
    public static bool IsFull(Exception failure) =>
        failure.HResult is NoSpace or WindowsDiskFull or WindowsHandleDiskFull || failure.HResult == QuotaExceeded;

    /// <summary>True if a read failed because the file is missing or the medium is unreadable.</summary>
    public static bool IsLost(Exception failure) => failure is FileNotFoundException or IOException { HResult: InputOutput or WindowsCrc };
}
