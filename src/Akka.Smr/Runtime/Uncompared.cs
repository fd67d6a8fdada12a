namespace Akka.Smr.Runtime;

/// <summary>
/// Holds a member that the equality of its record ignores. A released program may compare a result with one that it has built, and sets no
/// member that was added later.
/// </summary>
[ExtensionApi]
internal readonly record struct Uncompared<T>(T Value)
{
    public bool Equals(Uncompared<T> other) => true;

    public override int GetHashCode() => 0;
}
