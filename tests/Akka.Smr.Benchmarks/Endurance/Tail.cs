namespace Akka.Smr.Benchmarks.Endurance;

/// <summary>The end of an append-only list. Storing only the end bounds the data, and the length still exposes a loss or repeat.</summary>
/// <param name="First">The position of the first of the values.</param>
/// <param name="Values">The values from there to the end.</param>
internal sealed record Tail(long First, int[] Values)
{
    private const int Kept = 32;

    public static Tail Empty { get; } = new(0, []);

    public Tail Append(int value) => Values.Length < Kept ? new(First, [.. Values, value]) : new(First + 1, [.. Values[1..], value]);

    public override string ToString() => $"[{string.Join(' ', Values.TakeLast(Kept))}] of length {First + Values.Length}";
}
