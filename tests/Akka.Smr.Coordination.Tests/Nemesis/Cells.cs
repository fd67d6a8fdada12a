using System.Globalization;
using Akka.Smr.Coordination.Keys;

namespace Akka.Smr.Coordination.Tests.Nemesis;

/// <summary>The values of the keys that transactions change together: one number per key, or 0 if the key is missing.</summary>
internal readonly record struct Cells(int First, int Second, int Third)
{
    public const int Count = 3;
    public const string Prefix = "cell/";

    public int this[int cell] => cell switch
    {
        0 => First,
        1 => Second,
        _ => Third,
    };

    public static string KeyOf(int cell) => $"{Prefix}{cell}";

    public static Cells Of(KeyList read)
    {
        var cells = default(Cells);
        foreach (var entry in read.Entries)
            cells = cells.With(entry.Key[^1] - '0', int.Parse(entry.Text, CultureInfo.InvariantCulture));
        return cells;
    }

    public Cells With(int cell, int number) => cell switch
    {
        0 => this with { First = number },
        1 => this with { Second = number },
        _ => this with { Third = number },
    };
}
