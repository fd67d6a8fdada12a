namespace Akka.Smr.Explorers.Slots;

/// <summary>Three values that are compared by value.</summary>
internal readonly record struct Three<T>(T First, T Second, T Third)
{
    public T this[int index] => index switch { 0 => First, 1 => Second, _ => Third };

    public T[] ToArray() => [First, Second, Third];

    public Three<T> With(int index, T value) => index switch
    {
        0 => this with { First = value },
        1 => this with { Second = value },
        _ => this with { Third = value },
    };
}
