namespace Akka.Smr.Topics.Kafka.Wire;

/// <summary>Names the versions of a message that have a field. A field without this attribute is in all versions.</summary>
[AttributeUsage(AttributeTargets.Parameter)]
internal sealed class VersionsAttribute(int first, int last = short.MaxValue) : Attribute
{
    public int First => first;

    public int Last => last;

    /// <summary>The value that other versions are read with. Without it, that is the parameter's default, or else zero or empty.</summary>
    public object? Otherwise { get; set; }
}
