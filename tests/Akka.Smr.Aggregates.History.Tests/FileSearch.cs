using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests;

/// <summary>Searches the files of running nodes for erased data.</summary>
internal static class FileSearch
{
    /// <summary>Returns the files in a folder that contain a text.</summary>
    public static List<string> Find(DirectoryInfo folder, string text)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        return
        [
            .. folder.EnumerateFiles("*", SearchOption.AllDirectories)
                .Where(file => file.Name != "lock" && Contains(file, bytes))
                .Select(file => Path.GetRelativePath(folder.FullName, file.FullName)),
        ];
    }

    /// <summary>Reads without the advisory lock that .NET takes, which would conflict with the node that is writing the file.</summary>
    private static bool Contains(FileInfo file, byte[] bytes)
    {
        const int NoSuchFile = 2;
        var descriptor = Open(Encoding.UTF8.GetBytes(file.FullName + '\0'), flags: 0);
        if (descriptor < 0)
        {
            Assert.Equal(NoSuchFile, Marshal.GetLastPInvokeError());
            return false;
        }

        using var stream = new FileStream(new SafeFileHandle(descriptor, ownsHandle: true), FileAccess.Read);
        using var content = new MemoryStream();
        stream.CopyTo(content);
        return content.ToArray().AsSpan().IndexOf(bytes) >= 0;
    }

    [DllImport("libc", EntryPoint = "open", SetLastError = true)]
    private static extern int Open(byte[] path, int flags);
}
