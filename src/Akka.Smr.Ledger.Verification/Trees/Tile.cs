using System.Globalization;

namespace Akka.Smr.Ledger.Verification.Trees;

/// <summary>A tile of c2sp.org/tlog-tiles: up to 256 adjacent hashes at a multiple of eight levels, or a bundle of entries.</summary>
internal readonly record struct Tile(int Level, long Index, int Width, bool IsBundle = false)
{
    public const int Height = 8;
    public const int FullWidth = 1 << Height;

    private const int MaxLevel = 7;

    /// <summary>Returns a tile with the width that it has in a tree of some size.</summary>
    public static Tile In(long size, int level, long index) =>
        new(level, index, (int)Math.Min(FullWidth, (size >> (level * Height)) - (index * FullWidth)));

    /// <summary>Returns null unless a path is the canonical one of a tile that a tree of some size contains.</summary>
    public static Tile? Parse(string path, long size)
    {
        var parts = path.Split(".p/", 2);
        if (parts[0].Split('/', 3) is not ["tile", var kind, var digits]
            || Number(kind == "entries" ? "0" : kind) is not ({ } level and <= MaxLevel)
            || Number(string.Concat(digits.Where(char.IsAsciiDigit))) is not { } index
            || (parts.Length == 1 ? FullWidth : Number(parts[1])) is not ({ } width and > 0)
            || index > size >> ((int)level * Height) >> Height || width > In(size, (int)level, index).Width)
            return null;
        var tile = new Tile((int)level, index, (int)width, kind == "entries");
        return tile.ToString() == path ? tile : null;
    }

    /// <summary>Returns the node whose hash is at a position in this tile.</summary>
    public LeafRange NodeAt(int position) =>
        new(((Index * FullWidth) + position) << (Level * Height), ((Index * FullWidth) + position + 1) << (Level * Height));

    public override string ToString()
    {
        var digits = $"{Index % 1000:D3}";
        for (var rest = Index / 1000; rest > 0; rest /= 1000)
            digits = $"x{rest % 1000:D3}/{digits}";
        return $"tile/{(IsBundle ? "entries" : Level)}/{digits}{(Width < FullWidth ? $".p/{Width}" : "")}";
    }

    private static long? Number(string text) => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var n) ? n : null;
}
