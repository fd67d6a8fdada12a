using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Reflection;
using Akka.Smr.Runtime.Reflection;
using Akka.Smr.Values.Types;
using Google.Protobuf;
using Google.Protobuf.Collections;
using Google.Protobuf.Reflection;

namespace Akka.Smr.Values.Canonical;

/// <summary>Decides from types alone where an object may have a set or dictionary whose order is an accident of its history.</summary>
internal static class HashedCollections
{
    private static readonly HashSet<Type?> Definitions =
    [
        typeof(Dictionary<,>), typeof(HashSet<>), typeof(ConcurrentDictionary<,>), typeof(ImmutableDictionary<,>),
        typeof(ImmutableHashSet<>), typeof(FrozenDictionary<,>), typeof(FrozenSet<>), typeof(MapField<,>),
    ];

    /// <summary>Returns the hashed collection of .NET or protobuf that a type is or derives from, or null.</summary>
    public static Type? BaseOf(Type type) =>
        TypeHierarchy.Of(type).FirstOrDefault(static level => Definitions.Contains(KnownTypes.DefinitionOf(level)));

    /// <summary>Returns the members of exactly this type that may lead to a hashed collection.</summary>
    public static IEnumerable<StateMember> MembersLeadingToOne(Type type) => MembersOf(type).Where(static member => MayBeIn(member.Type));

    /// <summary>Returns true if a variable of this type may lead to a hashed collection.</summary>
    public static bool MayBeIn(Type declared) => TypeSearch.MayReach(
        [declared], static type => type.IsArray ? [type.GetElementType()!] : MembersOf(type).Select(static member => member.Type),
        static type => !IsOpaque(type) && (BaseOf(type) is not null || IsOpen(type)));

    private static IEnumerable<StateMember> MembersOf(Type type) =>
        IsOpaque(type) ? [] : StateMember.Of(type).Where(static member => !member.IsTransient);

    // A member that is declared as List<T> is taken to hold no subclass, which spares most messages the search.
    private static bool IsOpen(Type type) => type.IsAbstract || type == typeof(object) || !(type.IsSealed || KnownTypes.IsLibrary(type));

    private static bool IsOpaque(Type type) => SchemaOf(type) is { } schema
        ? !HasMap(schema, [])
        : type.IsPointer || type.IsFunctionPointer || (BaseOf(type) is null
            && (TypeModel.Of(type).Kind is TypeKind.Scalar or TypeKind.Handle or TypeKind.Service
                || IsStoredAsList(type) || (KnownTypes.IsLibrary(type) && !type.IsGenericType && !IsOpen(type))));

    private static MessageDescriptor? SchemaOf(Type type) => type.IsAssignableTo(typeof(IMessage))
        ? type.GetProperty("Descriptor", BindingFlags.Public | BindingFlags.Static)?.GetValue(null) as MessageDescriptor
        : null;

    // The class keeps a oneof in a field of type object, so only the schema spares a message without maps the search.
    private static bool HasMap(MessageDescriptor schema, HashSet<MessageDescriptor> seen) => seen.Add(schema)
        && schema.Fields.InDeclarationOrder().Any(
            field => field.IsMap || (field.FieldType is FieldType.Message or FieldType.Group && HasMap(field.MessageType, seen)));

    // A reader gets a list in place of a query or of a dictionary's keys, so the order of their source is content.
    private static bool IsStoredAsList(Type type) => type.IsAssignableTo(typeof(IEnumerator))
        || (type.DeclaringType == typeof(Dictionary<,>) && type.IsAssignableTo(typeof(IEnumerable)));
}
