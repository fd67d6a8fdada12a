using System.Buffers.Binary;
using System.Runtime.InteropServices;
using SQLitePCL;

namespace Akka.Smr.Sqlite;

/// <summary>
/// Overwrites the unused middle of B-tree pages with zeros. When SQLite rebalances pages, it can leave a copy of a moved row there, which
/// <c>secure_delete</c> misses when the row is removed later. SQLite never reads these bytes; see https://sqlite.org/fileformat2.html.
/// </summary>
/// <remarks>It uses SQLite's own file handles, because closing another one would release the process's POSIX locks.</remarks>
internal static unsafe class PageScrubber
{
    public const string Library = "e_sqlite3";

    private const int PageBytes = 4096;
    private const int LogHeaderBytes = 32;
    private const int FrameHeaderBytes = 24;
    private const int DatabaseHandle = 7;
    private const int LogHandle = 28;
    private const int FullSync = 3;

    /// <summary>Scrubs the pages that the write-ahead log has changed. The database must already have all of that log.</summary>
    public static void Run(sqlite3 connection, string path)
    {
        // The application has replaced the native library, so the connection is not one of this library.
        if (raw.GetNativeLibraryName() != Library)
            return;
        var (database, log) = (new OpenFile(connection, DatabaseHandle, path), new OpenFile(connection, LogHandle, path));
        var (pages, suspects) = (database.Length / PageBytes, new SortedSet<long>());
        Span<byte> frame = stackalloc byte[FrameHeaderBytes + PageBytes];
        for (long at = LogHeaderBytes, end = log.Length; at + frame.Length <= end; at += frame.Length)
        {
            log.Read(frame, at);
            if (HasResidue(frame[FrameHeaderBytes..], out _, out _))
                suspects.Add(BinaryPrimitives.ReadUInt32BigEndian(frame));
        }

        if (suspects.Count == 0 || !HasExpectedLayout(database))
            return;
        var page = frame[..PageBytes];
        foreach (var number in suspects.Where(number => number <= pages && IsTreePage(database, number)))
        {
            database.Read(page, (number - 1) * PageBytes);
            if (!HasResidue(page, out var start, out var length))
                continue;
            page.Clear();
            database.Write(page[..length], ((number - 1) * PageBytes) + start);
        }

        database.Flush();
    }

    /// <summary>Makes the truncation of the log durable. SQLite does not, so a power cut could bring back removed values.</summary>
    public static void FlushLog(sqlite3 connection, string path)
    {
        if (raw.GetNativeLibraryName() == Library && new OpenFile(connection, LogHandle, path) is { IsOpen: true } log)
            log.Flush();
    }

    /// <summary>Reads a page as a B-tree page, and finds the space between its cell pointers and its cells.</summary>
    private static bool HasResidue(ReadOnlySpan<byte> page, out int start, out int length)
    {
        var isLeaf = page[0] is 10 or 13;
        start = (isLeaf ? 8 : 12) + (2 * BinaryPrimitives.ReadUInt16BigEndian(page[3..]));
        length = BinaryPrimitives.ReadUInt16BigEndian(page[5..]) - start;
        return (isLeaf || page[0] is 2 or 5) && length > 0 && start + length <= PageBytes
            && page.Slice(start, length).ContainsAnyExcept((byte)0);
    }

    /// <summary>Checks the page size, that no bytes are reserved, and that the file has pointer maps.</summary>
    private static bool HasExpectedLayout(OpenFile database)
    {
        Span<byte> header = stackalloc byte[56];
        database.Read(header, 0);
        return BinaryPrimitives.ReadUInt16BigEndian(header[16..]) == PageBytes && header[20] == 0
            && BinaryPrimitives.ReadUInt32BigEndian(header[52..]) != 0;
    }

    /// <summary>Looks the page up in its pointer map, because the bytes of any other page may resemble a B-tree page.</summary>
    private static bool IsTreePage(OpenFile database, long number)
    {
        const int EntryBytes = 5;
        const int PagesPerMap = (PageBytes / EntryBytes) + 1;
        const int LockPage = ((1 << 30) / PageBytes) + 1;
        const byte Root = 1, NonRoot = 5;
        var map = ((number - 2) / PagesPerMap * PagesPerMap) + 2;
        map += map == LockPage ? 1 : 0;
        if (number <= map)
            return false;
        Span<byte> type = stackalloc byte[1];
        database.Read(type, ((map - 1) * PageBytes) + (EntryBytes * (number - map - 1)));
        return type[0] is Root or NonRoot;
    }

    [DllImport(Library, CallingConvention = CallingConvention.Cdecl)]
    private static extern int sqlite3_file_control(nint connection, byte* name, int operation, void* result);

    /// <summary>A <c>sqlite3_file</c>, which starts with a pointer to its methods. Those follow a version number.</summary>
    private readonly struct OpenFile
    {
        private readonly nint** _file;
        private readonly string _path;

        public OpenFile(sqlite3 connection, int which, string path)
        {
            nint** file = null;
            _path = path;
            Check(sqlite3_file_control(connection.DangerousGetHandle(), null, which, &file));
            _file = file;
        }

        public bool IsOpen => _file is not null && *_file is not null;

        /// <summary>The length of the file; zero if it is not open.</summary>
        public long Length
        {
            get
            {
                var length = 0L;
                if (IsOpen)
                    Check(((delegate* unmanaged[Cdecl]<void*, long*, int>)(*_file)[6])(_file, &length));
                return length;
            }
        }

        public void Read(Span<byte> bytes, long at) => Transfer(method: 2, bytes, at);

        public void Write(Span<byte> bytes, long at) => Transfer(method: 3, bytes, at);

        public void Flush() => Check(((delegate* unmanaged[Cdecl]<void*, int, int>)(*_file)[5])(_file, FullSync));

        private void Transfer(int method, Span<byte> bytes, long at)
        {
            fixed (byte* start = bytes)
                Check(((delegate* unmanaged[Cdecl]<void*, byte*, int, long, int>)(*_file)[method])(_file, start, bytes.Length, at));
        }

        private void Check(int code)
        {
            if (code != raw.SQLITE_OK)
                throw new IOException($"{_path} cannot be used (SQLite's code {code}). Check the disk and its free space.");
        }
    }
}
