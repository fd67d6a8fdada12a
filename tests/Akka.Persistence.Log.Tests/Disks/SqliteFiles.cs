using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using SQLitePCL;

namespace Akka.Persistence.Log.Tests.Disks;

/// <summary>
/// An SQLite virtual file system (https://sqlite.org/vfs.html) backed by a <see cref="SimulatedDisk"/>. As in SQLite's Unix VFS, the first
/// flush of a newly created log also flushes its folder.
/// </summary>
internal static unsafe partial class SqliteFiles
{
    /// <summary>The name under which the VFS is registered.</summary>
    public const string Name = "simulated";

    private const int Ok = 0;
    private const int ShortRead = 522;
    private static readonly ConcurrentDictionary<string, SimulatedDisk> Disks = new(StringComparer.Ordinal);
    private static readonly Random RandomBytes = new(1);
    private static readonly IoMethods* Methods = MakeMethods();
    private static readonly int Registered = Register();

    /// <summary>Makes the disk available to SQLite, replacing any disk with the same folder.</summary>
    public static void Mount(SimulatedDisk disk)
    {
        _ = Registered;
        Disks[disk.Folder] = disk;
    }

    private static int Register()
    {
        Batteries_V2.Init();
        var files = (Vfs*)NativeMemory.AllocZeroed((nuint)sizeof(Vfs));
        *files = new Vfs
        {
            Version = 1,
            FileBytes = sizeof(OpenFile),
            MaxPath = 512,
            Name = (byte*)Marshal.StringToCoTaskMemUTF8(Name),
            Open = &Open,
            Delete = &Delete,
            Access = &Access,
            FullPath = &FullPath,
            Randomness = &Randomness,
            Sleep = &Sleep,
            CurrentTime = &CurrentTime,
            LastError = &LastError,
        };
        return sqlite3_vfs_register(files, 0);
    }

    private static IoMethods* MakeMethods()
    {
        var methods = (IoMethods*)NativeMemory.AllocZeroed((nuint)sizeof(IoMethods));
        *methods = new IoMethods
        {
            Version = 1,
            Close = &Close,
            Read = &Read,
            Write = &Write,
            Truncate = &Truncate,
            Sync = &Sync,
            Size = &Size,
            Lock = &Lock,
            Unlock = &Lock,
            CheckLock = &CheckLock,
            Control = &Control,
            SectorBytes = &SectorBytes,
            Characteristics = &Characteristics,
        };
        return methods;
    }

    private static SimulatedDisk DiskOf(string path) => Disks[Path.GetDirectoryName(path)!];

    private static Handle Of(OpenFile* file) => (Handle)GCHandle.FromIntPtr(file->Handle).Target!;

    /// <summary>Runs a call and converts an injected fault to an SQLite result code.</summary>
    private static int Try(int code, Action call)
    {
        const int full = 13;
        try
        {
            call();
            return Ok;
        }
        catch (SimulatedFaultException refused)
        {
            return refused.Fault == Fault.Full ? full : code;
        }
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Open(Vfs* files, byte* name, OpenFile* file, int flags, int* outFlags)
    {
        const int cantOpen = 14, create = 0x4, logs = 0x80800;
        *file = default;
        // A file without a name is a temporary file of SQLite.
        var path = name is null ? null : Marshal.PtrToStringUTF8((nint)name)!;
        var disk = path is null ? new SimulatedDisk() : DiskOf(path);
        var found = disk.Find(path ?? "");
        if (found is null && (flags & create) == 0 && path is not null)
            return cantOpen;
        var code = Try(cantOpen, () => found ??= disk.Create(path ?? ""));
        if (code != Ok)
            return code;
        file->Handle = GCHandle.ToIntPtr(
            GCHandle.Alloc(new Handle(disk, found!, path is not null && (flags & logs) != 0 ? Path.GetDirectoryName(path) : null)));
        file->Methods = Methods;
        if (outFlags is not null)
            *outFlags = flags;
        return Ok;
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Delete(Vfs* files, byte* name, int flushesFolder)
    {
        const int failed = 2570, missing = 5898;
        var path = Marshal.PtrToStringUTF8((nint)name)!;
        var disk = DiskOf(path);
        return disk.Find(path) is null ? missing : Try(failed, () =>
        {
            disk.Delete(path);
            if (flushesFolder != 0)
                disk.FlushFolder(Path.GetDirectoryName(path)!);
        });
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Access(Vfs* files, byte* name, int flags, int* result)
    {
        var path = Marshal.PtrToStringUTF8((nint)name)!;
        *result = DiskOf(path).Find(path) is { Visible.Length: > 0 } ? 1 : 0;
        return Ok;
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int FullPath(Vfs* files, byte* name, int maxLength, byte* full)
    {
        var path = Marshal.PtrToStringUTF8((nint)name)!;
        full[Encoding.UTF8.GetBytes(path, new Span<byte>(full, maxLength))] = 0;
        return Ok;
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Randomness(Vfs* files, int count, byte* bytes)
    {
        lock (RandomBytes)
            RandomBytes.NextBytes(new Span<byte>(bytes, count));
        return count;
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Sleep(Vfs* files, int microseconds) => microseconds;

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int CurrentTime(Vfs* files, double* julianDay)
    {
        *julianDay = 2460000;
        return Ok;
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int LastError(Vfs* files, int count, byte* text) => Ok;

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Close(OpenFile* file)
    {
        GCHandle.FromIntPtr(file->Handle).Free();
        return Ok;
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Read(OpenFile* file, byte* bytes, int count, long at)
    {
        var target = new Span<byte>(bytes, count);
        var seen = Of(file).File.Visible;
        target.Clear();
        var there = (int)Math.Clamp(seen.Length - at, 0, count);
        if (there > 0)
            seen.AsSpan((int)at, there).CopyTo(target);
        return there == count ? Ok : ShortRead;
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Write(OpenFile* file, byte* bytes, int count, long at)
    {
        const int failed = 778;
        var handle = Of(file);
        return Try(failed, () => handle.Disk.Write(handle.File, new ReadOnlySpan<byte>(bytes, count), at));
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Truncate(OpenFile* file, long length)
    {
        const int failed = 1546;
        var handle = Of(file);
        return Try(failed, () => handle.Disk.Resize(handle.File, length));
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Sync(OpenFile* file, int flags)
    {
        const int failed = 1034;
        var handle = Of(file);
        return Try(failed, () =>
        {
            handle.Disk.Flush(handle.File);
            if (handle.NewIn is { } folder)
                handle.Disk.FlushFolder(folder);
            handle.NewIn = null;
        });
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Size(OpenFile* file, long* size)
    {
        *size = Of(file).File.Visible.Length;
        return Ok;
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Lock(OpenFile* file, int level) => Ok;

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int CheckLock(OpenFile* file, int* result)
    {
        *result = 0;
        return Ok;
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Control(OpenFile* file, int operation, void* argument)
    {
        const int notFound = 12;
        return notFound;
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int SectorBytes(OpenFile* file) => 4096;

    /// <summary>A power cut does not affect the other bytes of a written sector, as SQLite assumes on Unix.</summary>
    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static int Characteristics(OpenFile* file)
    {
        const int powersafeOverwrite = 0x1000;
        return powersafeOverwrite;
    }

    [LibraryImport("e_sqlite3")]
    private static partial int sqlite3_vfs_register(Vfs* files, int isDefault);

    private sealed class Handle(SimulatedDisk disk, SimulatedFile file, string? newIn)
    {
        public SimulatedDisk Disk => disk;

        public SimulatedFile File => file;

        /// <summary>The folder to flush with the file, because the file's directory entry is not yet durable.</summary>
        public string? NewIn { get; set; } = newIn;
    }
}
