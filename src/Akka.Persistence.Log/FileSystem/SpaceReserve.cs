namespace Akka.Persistence.Log.FileSystem;

/// <summary>A file of zeros whose space lets essential writes succeed on a full disk. Any thread may use it.</summary>
/// <param name="disk">The file system.</param>
/// <param name="path">The file.</param>
/// <param name="capacity">The space that it holds besides that for a small file; 0 for no reserve.</param>
internal sealed class SpaceReserve(IDisk disk, string path, int capacity)
{
    private static readonly byte[] Zeros = new byte[64 << 10];

    private readonly object _gate = new();
    private volatile bool _isDepleted;

    /// <summary>True from a lack of space until the reserve is complete again.</summary>
    public bool IsDepleted => _isDepleted;

    private int SmallFileBytes => Math.Min(capacity, Zeros.Length);

    /// <summary>Reserves space for a small file. A journal with a single segment needs only that, for its manifest.</summary>
    public void FillMinimum() => GrowTo(SmallFileBytes);

    /// <summary>Reserves all of the space. Throws if the disk lacks it, and keeps what it got.</summary>
    public void Fill()
    {
        GrowTo(SmallFileBytes + capacity);
        _isDepleted = false;
    }

    /// <summary>Runs an idempotent operation, and repeats it with the reserved space if the disk is full.</summary>
    public void Run(Action operation)
    {
        try
        {
            operation();
        }
        catch (IOException failure) when (DiskErrors.IsFull(failure))
        {
            lock (_gate)
            {
                disk.Delete(path);
                try
                {
                    operation();
                }
                finally
                {
                    Reclaim();
                }
            }
        }
    }

    /// <summary>Takes as much of the space as is free, before whatever has filled the disk does.</summary>
    public void Reclaim()
    {
        try
        {
            Fill();
        }
        catch (IOException failure) when (DiskErrors.IsFull(failure))
        {
            // The rest is reserved when a file has been deleted.
        }
    }

    private void GrowTo(int length)
    {
        if (length == 0)
            return;
        lock (_gate)
        {
            try
            {
                using var file = disk.IsEmpty(path) ? disk.CreateFile(path) : disk.Open(path, FileAccess.ReadWrite);
                for (var offset = file.Length; offset < length; offset += Zeros.Length)
                    file.Write(Zeros.AsSpan(0, (int)Math.Min(Zeros.Length, length - offset)), offset);
            }
            catch (IOException failure) when (DiskErrors.IsFull(failure))
            {
                _isDepleted = true;
                throw;
            }
        }
    }
}
