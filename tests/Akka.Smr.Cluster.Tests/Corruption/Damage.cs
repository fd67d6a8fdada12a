using System.Text;
using System.Text.RegularExpressions;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Corruption;

/// <summary>One way in which a disk corrupts data.</summary>
internal sealed class Damage
{
    private const int SectorBytes = 512;

    // Only etcd's preallocated log is larger.
    private const int MaxSearchedBytes = 4 << 20;

    private readonly string _name;
    private readonly Action<Stream> _apply;

    private Damage(string name, Action<Stream> apply) => (_name, _apply) = (name, apply);

    public static Damage FlippedBit { get; } = new("flipped bit", static data =>
    {
        var old = data.ReadByte();
        data.Position--;
        data.WriteByte((byte)(old ^ 1));
    });

    public static Damage ZeroedSector { get; } = new("zeroed sector", static data =>
    {
        data.Position -= data.Position % SectorBytes;
        data.Write(new byte[Math.Min(SectorBytes, data.Length - data.Position)]);
    });

    public static Damage Truncation { get; } = new("truncation", static data => data.SetLength(data.Position));

    public static Damage[] All { get; } = [FlippedBit, ZeroedSector, Truncation];

    /// <summary>Returns a unique text by which stored data can be located.</summary>
    public static string NewMarker() => $"#{Guid.NewGuid():N}"[..12];

    /// <summary>Returns a value in which the marker's sector has no other data.</summary>
    public static string ValueWith(string marker) => $"{new string('a', SectorBytes)}{marker}{new string('z', SectorBytes)}";

    /// <summary>Returns true if a file exists and has the marker.</summary>
    public static bool Contains(string file, string marker)
    {
        try
        {
            using var data = Open(file);
            return TextOf(data).Contains(marker, StringComparison.Ordinal);
        }
        catch (IOException failure) when (failure is FileNotFoundException or DirectoryNotFoundException)
        {
            return false;
        }
    }

    /// <summary>Changes a file in place; see <see cref="ApplyTo(Stream, string?)"/>.</summary>
    public void ApplyTo(string file, string? marker = null)
    {
        using var data = Open(file);
        ApplyTo(data, marker);
        data.Flush(flushToDisk: true);
    }

    /// <summary>Changes data at a marker, or else in the middle. A database may have stale copies of a page, so each copy is hit.</summary>
    public void ApplyTo(Stream data, string? marker)
    {
        var before = TextOf(data);
        var offsets = marker is null ? [before.Length / 2] : Regex.Matches(before, marker).Select(static match => match.Index);
        foreach (var offset in offsets.Reverse())
        {
            data.Position = offset;
            _apply(data);
        }

        Assert.False(before == TextOf(data), $"The {_name} has changed nothing.");
    }

    public override string ToString() => _name;

    private static FileStream Open(string file) => new(file, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite, bufferSize: 0);

    private static string TextOf(Stream data)
    {
        data.Position = 0;
        var bytes = new byte[Math.Min(data.Length, MaxSearchedBytes)];
        return Encoding.Latin1.GetString(bytes, 0, data.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false));
    }
}
