namespace Akka.Smr;

/// <summary>
/// Declares that a property or field was removed from this type on purpose, and that its stored values may be discarded. Without it, a
/// stored state with that member is refused, and a stored event or command with it causes a warning. Derived types inherit the declaration.
/// </summary>
/// <param name="name">The name under which the member was stored.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct, AllowMultiple = true)]
public sealed class DroppedMemberAttribute(string name) : Attribute
{
    /// <summary>The name under which the member was stored.</summary>
    public string Name => name;
}
