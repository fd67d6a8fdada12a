namespace Akka.Persistence.Log.Tests.Disks;

/// <summary>A file with two contents: the bytes that readers see, and the bytes that survive a power cut.</summary>
internal sealed class SimulatedFile
{
    private const int Sector = 512;

    private readonly HashSet<int> _dirty = [];

    public byte[] Visible { get; set; } = [];

    public byte[] Flushed { get; private set; } = [];

    /// <summary>True if reads through a handle fail.</summary>
    public bool IsUnreadable { get; set; }

    /// <summary>The number of bytes that were read through handles.</summary>
    public long BytesRead { get; set; }

    /// <summary>Shows the flushed bytes, unless a write is still unflushed.</summary>
    public void DropCache() => Visible = _dirty.Count == 0 ? [.. Flushed] : Visible;

    public void Write(ReadOnlySpan<byte> bytes, long at)
    {
        if (Visible.Length < at + bytes.Length)
            Resize(at + bytes.Length);
        bytes.CopyTo(Visible.AsSpan((int)at));
        for (var sector = (int)at / Sector; sector * Sector < at + bytes.Length; sector++)
            _dirty.Add(sector);
    }

    public void Resize(long length)
    {
        var bytes = Visible;
        Array.Resize(ref bytes, (int)length);
        Visible = bytes;
    }

    /// <summary>Makes the writes since the last flush durable.</summary>
    public void Flush()
    {
        var flushed = Flushed;
        Array.Resize(ref flushed, Visible.Length);
        foreach (var at in _dirty.Select(static sector => sector * Sector).Where(at => at < Visible.Length))
            Visible.AsSpan(at, Math.Min(Sector, Visible.Length - at)).CopyTo(flushed.AsSpan(at));
        Flushed = flushed;
        _dirty.Clear();
    }

    /// <summary>Simulates a failed flush. As on Linux, the dirty sectors are marked clean and will not be written.</summary>
    public void DiscardDirtyFlags() => _dirty.Clear();

    /// <summary>Returns an independent copy.</summary>
    public SimulatedFile Copy()
    {
        var copy = new SimulatedFile { Visible = [.. Visible], Flushed = [.. Flushed] };
        copy._dirty.UnionWith(_dirty);
        return copy;
    }

    /// <summary>
    /// Returns the file as it is after a power cut. With a random source, some unflushed sectors survive; otherwise none do.
    /// </summary>
    public SimulatedFile AfterPowerCut(Random? random)
    {
        var left = Flushed.ToArray();
        if (random is not null && !Visible.AsSpan().SequenceEqual(Flushed))
        {
            if (random.Next(2) == 0)
                Array.Resize(ref left, Visible.Length);
            for (var at = 0; at < Math.Min(left.Length, Visible.Length); at += Sector)
            {
                if (random.Next(2) == 0)
                    Visible.AsSpan(at, Math.Min(Sector, Math.Min(left.Length, Visible.Length) - at)).CopyTo(left.AsSpan(at));
            }
        }

        return new SimulatedFile { Visible = left, Flushed = [.. left] };
    }
}
