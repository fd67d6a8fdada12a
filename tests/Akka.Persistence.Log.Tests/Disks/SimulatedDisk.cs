using System.Runtime.CompilerServices;
using Akka.Persistence.Log.FileSystem;

namespace Akka.Persistence.Log.Tests.Disks;

/// <summary>
/// An in-memory disk that counts its operations as steps and injects a fault at one of them. A power cut loses unflushed data and directory
/// entries. SQLite uses it through <see cref="SqliteFiles"/>; segments and snapshots use it directly. Its methods are
/// synchronized, because the journal sweeps while the snapshot store works.
/// </summary>
internal sealed class SimulatedDisk : IDisk
{
    private readonly Dictionary<string, SimulatedFile> _names = new(StringComparer.Ordinal);
    private readonly Dictionary<string, SimulatedFile> _flushedNames = new(StringComparer.Ordinal);
    private readonly List<SimulatedFile> _open = [];

    private static int _folders;

    /// <summary>The disk's folder, whose name is unique among all disks.</summary>
    public string Folder { get; private init; } = Path.GetFullPath($"/{Interlocked.Increment(ref _folders)}");

    /// <summary>The number of steps so far.</summary>
    public int Steps { get; private set; }

    /// <summary>The number of calls of <see cref="Files"/>.</summary>
    public int Listings { get; private set; }

    /// <summary>The step that fails, counted from 1; 0 for none.</summary>
    public int FaultAt { get; set; }

    /// <summary>The fault to inject at that step.</summary>
    public Fault Fault { get; init; }

    /// <summary>The total length of all files beyond which no file can grow.</summary>
    public long Space { get; set; } = long.MaxValue;

    /// <summary>The total length of all files.</summary>
    public long UsedBytes => _names.Values.Sum(static file => (long)file.Visible.Length);

    /// <summary>The disk that the next process would see if this one were killed at the fault: all visible data, flushed or not.</summary>
    public SimulatedDisk? AfterKill { get; private set; }

    /// <summary>True if the power has failed.</summary>
    public bool IsDead { get; private set; }

    /// <summary>Creates a disk with the given files, all flushed.</summary>
    public static SimulatedDisk With(params (string Name, byte[]? Bytes)[] files)
    {
        var disk = new SimulatedDisk();
        foreach (var (name, bytes) in files)
        {
            if (bytes is not null)
                disk.Write(disk.PathOf(name), bytes, []);
        }

        disk.FlushFolder(disk.Folder);
        return disk;
    }

    /// <summary>
    /// Returns the disk as it is after a power cut. With a random source, some unflushed changes survive, including deletions.
    /// </summary>
    [MethodImpl(MethodImplOptions.Synchronized)]
    public SimulatedDisk AfterPowerCut(Random? random, int faultAt = 0, Fault fault = Fault.PowerCut)
    {
        var next = new SimulatedDisk { Folder = Folder, FaultAt = faultAt, Fault = fault };
        foreach (var (name, file) in _flushedNames.Where(named => _names.ContainsKey(named.Key) || random?.Next(2) != 0))
            next._names[name] = next._flushedNames[name] = file.AfterPowerCut(random);
        return next;
    }

    /// <summary>Returns the disk after a power cut that each unflushed change of a name survives or not, in any order.</summary>
    public SimulatedDisk AfterPowerCutWithNewNames(Random random)
    {
        var next = new SimulatedDisk { Folder = Folder };
        foreach (var name in _flushedNames.Keys.Union(_names.Keys).Order(StringComparer.Ordinal))
        {
            if ((random.Next(2) == 0 ? _names : _flushedNames).TryGetValue(name, out var file))
                next._names[name] = next._flushedNames[name] = file.AfterPowerCut(random);
        }

        return next;
    }

    /// <summary>Returns the visible content of all files in the disk's folder, as <see cref="With"/> takes it.</summary>
    public (string Name, byte[]? Bytes)[] Contents() =>
        [.. Files(Folder).Order(StringComparer.Ordinal).Select(name => (name, Read(PathOf(name))))];

    /// <summary>Returns the path of a file in the disk's folder, with this platform's separator, as the product builds it.</summary>
    public string PathOf(string name) => Path.Combine(Folder, name);

    [MethodImpl(MethodImplOptions.Synchronized)]
    public SimulatedFile? Find(string path) => _names.GetValueOrDefault(path);

    [MethodImpl(MethodImplOptions.Synchronized)]
    public SimulatedFile Create(string path)
    {
        Step();
        return _names.TryGetValue(path, out var file) ? file : _names[path] = new SimulatedFile();
    }

    [MethodImpl(MethodImplOptions.Synchronized)]
    public void Write(SimulatedFile file, ReadOnlySpan<byte> bytes, long at)
    {
        if (IsFaulty() is { } fault)
        {
            if (fault == Fault.ShortWrite)
                file.Write(bytes[..(bytes.Length / 2)], at);
            throw CreateFaultException(fault);
        }

        if (at + bytes.Length - file.Visible.Length is > 0 and var growth && growth > Space - UsedBytes)
            throw new SimulatedFaultException(Fault.Full);
        file.Write(bytes, at);
    }

    [MethodImpl(MethodImplOptions.Synchronized)]
    public void Resize(SimulatedFile file, long length)
    {
        Step();
        file.Resize(length);
    }

    [MethodImpl(MethodImplOptions.Synchronized)]
    public void Flush(SimulatedFile file)
    {
        if (IsFaulty() is { } fault and (Fault.Error or Fault.PowerCut))
        {
            file.DiscardDirtyFlags();
            throw CreateFaultException(fault);
        }

        file.Flush();
    }

    [MethodImpl(MethodImplOptions.Synchronized)]
    public void CreateFolder(string path) => Step();

    public IDisposable? LockFolder(string path) => new MemoryStream();

    public IDisposable? LockDatabase(string path) => new MemoryStream();

    [MethodImpl(MethodImplOptions.Synchronized)]
    public IReadOnlyList<string> Files(string folder)
    {
        Listings++;
        return [.. _names.Keys.Where(path => Path.GetDirectoryName(path) == folder).Select(static path => Path.GetFileName(path))];
    }

    [MethodImpl(MethodImplOptions.Synchronized)]
    public IReadOnlyList<string> Folders(string folder) =>
        [.. _names.Keys.Select(static path => Path.GetDirectoryName(path)!).Where(sub => Path.GetDirectoryName(sub) == folder).Distinct()];

    [MethodImpl(MethodImplOptions.Synchronized)]
    public (long Free, long Total) SpaceOf(string folder) => (Space - UsedBytes, Space);

    public bool IsEmpty(string path) => Find(path) is not { Visible.Length: > 0 };

    public byte[]? Read(string path) => Find(path)?.Visible.ToArray();

    [MethodImpl(MethodImplOptions.Synchronized)]
    public IDiskFile Open(string path, FileAccess access)
    {
        var file = Find(path) ?? throw new FileNotFoundException($"{path} does not exist.");
        _open.Add(file);
        return new SimulatedHandle(this, file, access, () => Close(file));
    }

    public IDiskFile CreateFile(string path)
    {
        Resize(Create(path), 0);
        return Open(path, FileAccess.ReadWrite);
    }

    public void Write(string path, ReadOnlySpan<byte> head, ReadOnlySpan<byte> body)
    {
        var file = Create(path);
        Resize(file, 0);
        Write(file, head, 0);
        Write(file, body, head.Length);
        Flush(file);
    }

    [MethodImpl(MethodImplOptions.Synchronized)]
    public void Move(string from, string to)
    {
        Step();
        RequireClosed(from);
        RequireClosed(to);
        _names[to] = _names[from];
        _names.Remove(from);
    }

    [MethodImpl(MethodImplOptions.Synchronized)]
    public void Delete(string path)
    {
        Step();
        RequireClosed(path);
        _names.Remove(path);
    }

    [MethodImpl(MethodImplOptions.Synchronized)]
    public void DeleteFolder(string path) => Step();

    [MethodImpl(MethodImplOptions.Synchronized)]
    public void FlushFolder(string path)
    {
        Step();
        foreach (var name in _flushedNames.Keys.Where(name => Path.GetDirectoryName(name) == path && !_names.ContainsKey(name)).ToList())
            _flushedNames.Remove(name);
        foreach (var (name, file) in _names.Where(named => Path.GetDirectoryName(named.Key) == path))
            _flushedNames[name] = file;
    }

    [MethodImpl(MethodImplOptions.Synchronized)]
    private void Close(SimulatedFile file) => _open.Remove(file);

    private void RequireClosed(string path)
    {
        if (Find(path) is { } file && _open.Contains(file))
            throw new InvalidOperationException($"Windows would refuse to rename or delete {path}, because it is open.");
    }

    private void Step()
    {
        if (IsFaulty() is { } fault and (Fault.Error or Fault.PowerCut))
            throw CreateFaultException(fault);
    }

    private SimulatedFaultException CreateFaultException(Fault fault)
    {
        if (!IsDead)
        {
            var files = _names.Values.Concat(_flushedNames.Values).Distinct().ToDictionary(static file => file, static file => file.Copy());
            AfterKill = new SimulatedDisk { Folder = Folder };
            foreach (var (name, file) in _names)
                AfterKill._names[name] = files[file];
            foreach (var (name, file) in _flushedNames)
                AfterKill._flushedNames[name] = files[file];
        }

        return new SimulatedFaultException(fault);
    }

    private Fault? IsFaulty()
    {
        if (IsDead)
            return Fault.PowerCut;
        if (++Steps != FaultAt)
            return null;
        IsDead = Fault == Fault.PowerCut;
        return Fault;
    }
}
