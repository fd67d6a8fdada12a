using Akka.Persistence.Log.FileSystem;

namespace Akka.Persistence.Log.Tests.Disks;

/// <summary>
/// An in-memory disk that counts its operations as steps and injects a fault at one of them. A power cut loses unflushed data and directory
/// entries. SQLite uses it through <see cref="SqliteFiles"/>; the snapshot store uses it directly.
/// </summary>
internal sealed class SimulatedDisk : IDisk
{
    private readonly Dictionary<string, SimulatedFile> _names = new(StringComparer.Ordinal);
    private readonly Dictionary<string, SimulatedFile> _flushedNames = new(StringComparer.Ordinal);

    private static int _folders;

    /// <summary>The disk's folder, whose name is unique among all disks.</summary>
    public string Folder { get; private init; } = $"/{Interlocked.Increment(ref _folders)}";

    /// <summary>The number of steps so far.</summary>
    public int Steps { get; private set; }

    /// <summary>The step that fails, counted from 1; 0 for none.</summary>
    public int FaultAt { get; init; }

    /// <summary>The fault to inject at that step.</summary>
    public Fault Fault { get; init; }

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
                disk.Write($"{disk.Folder}/{name}", bytes, []);
        }

        disk.FlushFolder(disk.Folder);
        return disk;
    }

    /// <summary>
    /// Returns the disk as it is after a power cut. With a random source, some unflushed changes survive, including deletions.
    /// </summary>
    public SimulatedDisk AfterPowerCut(Random? random, int faultAt = 0, Fault fault = Fault.PowerCut)
    {
        var next = new SimulatedDisk { Folder = Folder, FaultAt = faultAt, Fault = fault };
        foreach (var (name, file) in _flushedNames.Where(named => _names.ContainsKey(named.Key) || random?.Next(2) != 0))
            next._names[name] = next._flushedNames[name] = file.AfterPowerCut(random);
        return next;
    }

    public SimulatedFile? Find(string path) => _names.GetValueOrDefault(path);

    public SimulatedFile Create(string path)
    {
        Step();
        return _names.TryGetValue(path, out var file) ? file : _names[path] = new SimulatedFile();
    }

    public void Write(SimulatedFile file, ReadOnlySpan<byte> bytes, long at)
    {
        if (IsFaulty() is { } fault)
        {
            if (fault == Fault.ShortWrite)
                file.Write(bytes[..(bytes.Length / 2)], at);
            throw CreateFaultException(fault);
        }

        file.Write(bytes, at);
    }

    public void Resize(SimulatedFile file, long length)
    {
        Step();
        file.Resize(length);
    }

    public void Flush(SimulatedFile file)
    {
        if (IsFaulty() is { } fault and (Fault.Error or Fault.PowerCut))
        {
            file.DiscardDirtyFlags();
            throw CreateFaultException(fault);
        }

        file.Flush();
    }

    public void CreateFolder(string path) => Step();

    public IDisposable? LockFolder(string path) => new MemoryStream();

    public IDisposable? LockDatabase(string path) => new MemoryStream();

    public IReadOnlyList<string> Files(string folder) =>
        [.. _names.Keys.Where(path => Path.GetDirectoryName(path) == folder).Select(static path => Path.GetFileName(path))];

    public bool IsEmpty(string path) => Find(path) is not { Visible.Length: > 0 };

    public byte[]? Read(string path) => Find(path)?.Visible.ToArray();

    public void Write(string path, ReadOnlySpan<byte> head, ReadOnlySpan<byte> body)
    {
        var file = Create(path);
        Resize(file, 0);
        Write(file, head, 0);
        Write(file, body, head.Length);
        Flush(file);
    }

    public void Move(string from, string to)
    {
        Step();
        _names[to] = _names[from];
        _names.Remove(from);
    }

    public void Delete(string path)
    {
        Step();
        _names.Remove(path);
    }

    public void DeleteFolder(string path) => Step();

    public void FlushFolder(string path)
    {
        Step();
        foreach (var name in _flushedNames.Keys.Where(name => Path.GetDirectoryName(name) == path && !_names.ContainsKey(name)).ToList())
            _flushedNames.Remove(name);
        foreach (var (name, file) in _names.Where(named => Path.GetDirectoryName(named.Key) == path))
            _flushedNames[name] = file;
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
