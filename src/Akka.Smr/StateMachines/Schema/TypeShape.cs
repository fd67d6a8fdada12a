namespace Akka.Smr.StateMachines.Schema;

/// <summary>Describes how one serializer stores one type.</summary>
/// <param name="Format"><see cref="Json"/>, <see cref="Hyperion"/>, or a prefix and the id of another serializer.</param>
/// <param name="Kind">The meaning of the members.</param>
/// <param name="StoredName">The name, with its assembly, under which the serializer writes the type.</param>
internal sealed record TypeShape(string Format, ShapeKind Kind, string StoredName)
{
    public const string Json = "json";
    public const string Hyperion = "hyperion";
    public const string MessagePackPrefix = "messagepack:";
    public const string OtherPrefix = "serializer:";

    public bool IsOfMessagePack => Format.StartsWith(MessagePackPrefix, StringComparison.Ordinal);

    public bool IsOfUnknownSerializer => Format.StartsWith(OtherPrefix, StringComparison.Ordinal);

    /// <summary>The name by which members and roots refer to the type.</summary>
    public string Name { get; } = TypeReferences.ShortName(StoredName);

    /// <summary>The members in their stored order.</summary>
    public List<ShapeMember> Members { get; init; } = [];

    /// <summary>The names in the type's <see cref="DroppedMemberAttribute"/>s.</summary>
    public List<string> Dropped { get; init; } = [];

    /// <summary>The members of earlier releases whose keys of MessagePack must stay unused, each as <c>KEY NAME</c>.</summary>
    public List<string> Retired { get; init; } = [];

    /// <summary>The names of the concrete types that derive from this one; for an unknown serializer, from any type in it.</summary>
    public List<string> Subtypes { get; init; } = [];

    /// <summary>The names of the concrete types that a union of C# holds; for an unknown serializer, that any union in it holds.</summary>
    public List<string> Cases { get; init; } = [];

    /// <summary>The values that identify named instances, each as <c>MEMBER = JSON</c>.</summary>
    public List<string> Values { get; init; } = [];

    /// <summary>The names of the properties that are computed instead of stored. They are not recorded.</summary>
    public IReadOnlyList<string> Computed { get; init; } = [];

    /// <summary>Maps a stored name to that of the member which reads it; null if none does. It is not recorded.</summary>
    public Func<string, string?> ReadAs { get; init; } = static _ => null;

    /// <summary>Describes the harm if stored data lacks a member, with the remedy; null if there is none. It is not recorded.</summary>
    public Func<string, string?> HarmOfMissing { get; init; } = static _ => null;

    /// <summary>Returns the position of the member that reads a stored name, or -1.</summary>
    public int PositionOf(string storedName) => ReadAs(storedName) is { } name ? Members.FindIndex(member => member.Name == name) : -1;
}

/// <summary>A stored member.</summary>
/// <param name="Name">The name that is written, which is the former one after a rename.</param>
/// <param name="Type">One of the <see cref="TypeReferences"/>, or the number of an enum's member.</param>
internal sealed record ShapeMember(string Name, string Type);

/// <summary>The kinds of a <see cref="TypeShape"/>.</summary>
internal enum ShapeKind
{
    /// <summary>A class or struct that is stored member by member.</summary>
    Record,

    /// <summary>An interface or abstract class, which has only subtypes.</summary>
    Abstract,

    /// <summary>An enum, or an enumeration class that is stored by the names of its instances.</summary>
    Enum,

    /// <summary>An F# union, whose members are its cases and their fields, or a union of MessagePack, whose members are its keys.</summary>
    Union,

    /// <summary>A collection whose own name is stored. Its only member describes the items.</summary>
    Collection,

    /// <summary>A scalar, or a type whose converter or serializer does not reveal what it stores.</summary>
    Opaque,
}
