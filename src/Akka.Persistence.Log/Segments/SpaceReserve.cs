using Akka.Persistence.Log.FileSystem;

namespace Akka.Persistence.Log.Segments;

/// <summary>A file of zeros whose space lets the journal open, delete and compact on a full disk. Any thread may use it.</summary>
/// <param name="folder">The folder.</param>
/// <param name="capacity">The size of new segments; 0 for no reserve.</param>
internal sealed class SpaceReserve(SegmentFolder folder, int capacity)
{
    private static readonly byte[] Zeros = new byte[64 << 10];

    private readonly object _gate = new();
    private volatile bool _isDepleted;

    /// <summary>True from a lack of space until the reserve is complete again.</summary>
    public bool IsDepleted => _isDepleted;

    private int ManifestBytes => Math.Min(capacity, Zeros.Length);

    /// <summary>Reserves space for a manifest. A journal with a single segment needs no more.</summary>
    public void FillMinimum() => GrowTo(ManifestBytes);

    /// <summary>Reserves space for a manifest and a segment. Throws if the disk lacks it, and keeps what it got.</summary>
    public void Fill()
    {
        GrowTo(ManifestBytes + capacity);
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
                folder.Disk.Delete(folder.Reserve);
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

    /// <summary>Takes the unused space back, before whatever has filled the disk does.</summary>
    private void Reclaim()
    {
        try
        {
            Fill();
        }
        catch (IOException failure) when (DiskErrors.IsFull(failure))
        {
            // The rest is reserved when a segment has been deleted.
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
                var (disk, path) = (folder.Disk, folder.Reserve);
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
