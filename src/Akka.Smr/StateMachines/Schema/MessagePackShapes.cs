using System.Globalization;
using System.Reflection;
using System.Runtime.Serialization;
using System.Text.Json;
using Akka.Serialization;
using Akka.Smr.Runtime.Reflection;
using Akka.Smr.Values.Json.Evolution;
using Akka.Smr.Values.Types;

namespace Akka.Smr.StateMachines.Schema;

/// <summary>
/// Derives the shapes of types that MessagePack stores from their attributes, which it knows by name. A member is named <c>KEY NAME</c>,
/// where the key is a number or a quoted text. A type without a contract has its public members, as for the contractless resolver.
/// </summary>
/// <param name="register">Notes that a type needs a shape, and returns its name.</param>
internal sealed class MessagePackShapes(Func<Type, string> register)
{
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>Returns true if the type has a contract of MessagePack, or if its serializer is named after that library.</summary>
    public static bool Recognizes(Serializer serializer, Type type) =>
        TypeHierarchy.Of(type).Any(static level => Marks(level, "MessagePackObject").Any())
        || serializer.GetType().Name.Contains("MessagePack", StringComparison.OrdinalIgnoreCase)
        || serializer.GetType().Name.Contains("MsgPack", StringComparison.OrdinalIgnoreCase);

    /// <summary>Splits the name of a record's member.</summary>
    public static (string Key, string Name) PartsOf(string member) => member.LastIndexOf(' ') is >= 0 and var space
        ? (member[..space], member[(space + 1)..])
        : throw new FormatException($"The member {member} lacks its key.");

    /// <inheritdoc cref="PartsOf(string)" />
    public static (string Key, string Name) PartsOf(ShapeMember member) => PartsOf(member.Name);

    /// <summary>Adds to a new description the keys that earlier ones had, because stored data still has values under them.</summary>
    public static void RetireKeys(TypeDescription recorded, TypeDescription current)
    {
        foreach (var before in recorded.Shapes.Where(static shape => shape is { IsOfMessagePack: true, Kind: ShapeKind.Record }))
        {
            // The name of a contained type is not stored, so it may have been renamed.
            var now = current.Find(before.Format, before.Name) ?? current.Shapes.FirstOrDefault(shape =>
                recorded.Find(shape.Format, shape.Name) is null && shape.Members.SequenceEqual(before.Members));
            if (now is not { Kind: ShapeKind.Record })
                continue;
            var used = now.Members.Select(static member => PartsOf(member).Key);
            now.Retired.AddRange(
                before.Members.Select(static member => member.Name).Concat(before.Retired).ExceptBy(used, static one => PartsOf(one).Key));
        }
    }

    /// <summary>Adds to an opaque shape what MessagePack stores of the type.</summary>
    public TypeShape Describe(Type type, TypeShape opaque)
    {
        if (HasFormatter(type))
            return opaque;
        if (type.IsEnum)
            return opaque with { Kind = ShapeKind.Enum };
        if (ItemOf(type) is not null || KnownTypes.IsLibrary(type))
            return opaque with { Kind = ShapeKind.Collection, Members = [new ShapeMember("Items", ReferenceTo(type, 0))] };
        if (CasesOf(type).ToList() is [_, ..] cases)
            return opaque with { Kind = ShapeKind.Union, Members = cases };
        return type.IsAbstract
            ? opaque with { Kind = ShapeKind.Abstract }
            : opaque with { Kind = ShapeKind.Record, Members = [.. MembersOf(type)], Dropped = [.. DroppedMembers.Of(type).Distinct()] };
    }

    // MessagePack 4 has generic forms of some attributes.
    private static IEnumerable<CustomAttributeData> Marks(MemberInfo target, string name) => target.CustomAttributes.Where(mark =>
        mark.AttributeType.Namespace == "MessagePack" && TypeReferences.WithoutArity(mark.AttributeType.Name) == $"{name}Attribute");

    private static bool HasFormatter(MemberInfo target) => Marks(target, "MessagePackFormatter").Any();

    private static Type? ItemOf(Type type) => HasFormatter(type) || Marks(type, "MessagePackObject").Any()
        ? null
        : type.GetElementType() ?? KnownTypes.Implemented(type, typeof(IEnumerable<>))?.GenericTypeArguments[0];

    /// <summary>Returns the number or the text under which a member is stored; null if no reader restores it.</summary>
    private static object? KeyOf(MemberInfo member, Type owner)
    {
        if (member.CustomAttributes.Any(static mark => mark.AttributeType.Name is "IgnoreMemberAttribute" or "IgnoreDataMemberAttribute"))
            return null;
        if (Marks(member, "Key").FirstOrDefault() is { ConstructorArguments: [var key] })
            return key.Value;
        if (member.GetCustomAttribute<DataMemberAttribute>() is { } data)
            return data.Order >= 0 ? data.Order : data.Name ?? member.Name;
        var isRestored = member is FieldInfo { IsPublic: true }
            || (member is PropertyInfo { GetMethod.IsPublic: true } property && property.GetIndexParameters() is []
                && (property.CanWrite || owner.GetConstructors().SelectMany(static one => one.GetParameters())
                    .Any(parameter => member.Name.Equals(parameter.Name, StringComparison.OrdinalIgnoreCase))));
        return isRestored ? NamingPolicyOf(owner)?.ConvertName(member.Name) ?? member.Name : null;
    }

    /// <summary>Each <c>KeyNamingPolicy</c> of MessagePack 4 gives the results of the JSON policy that has its name.</summary>
    private static JsonNamingPolicy? NamingPolicyOf(Type type) =>
        Marks(type, "MessagePackObject").FirstOrDefault() is { ConstructorArguments: [{ ArgumentType.IsEnum: true } policy] }
        && Enum.GetName(policy.ArgumentType, policy.Value!) is { } name
            ? typeof(JsonNamingPolicy).GetProperty(name)?.GetValue(null) as JsonNamingPolicy
            : null;

    /// <summary>Reads a <c>[Union]</c>, or a <c>[UnionTag]</c> of MessagePack 4, which may name a type parameter of the union.</summary>
    private static (int Key, Type Type) CaseOf(CustomAttributeData mark, Type union) =>
        mark.ConstructorArguments.Select(static argument => argument.Value).ToList() switch
        {
            [int key, string name] => (key, Type.GetType(name, throwOnError: true)!),
            [int key, var type] => (key, (Type)type!),
            [Type type, int key] => (key, type),
            [string parameter, int key] => (key, union.GetGenericArguments()[PositionOf(parameter, union)]),
            var only => ((int)only[0]!, mark.AttributeType.GenericTypeArguments[0]),
        };

    private static int PositionOf(string typeParameter, Type generic) =>
        Array.FindIndex(generic.GetGenericTypeDefinition().GetGenericArguments(), parameter => parameter.Name == typeParameter);

    private static string Show(object key) => key is int number ? number.ToString(CultureInfo.InvariantCulture) : $"\"{key}\"";

    private IEnumerable<ShapeMember> CasesOf(Type type) =>
        from mark in Marks(type, "Union").Concat(Marks(type, "UnionTag"))
        let one = CaseOf(mark, type)
        orderby one.Key
        select new ShapeMember(Show(one.Key), register(one.Type));

    // Members with texts as keys are written in the order of their declarations.
    private IEnumerable<ShapeMember> MembersOf(Type type) =>
        from member in TypeHierarchy.Of(type).Reverse()
            .SelectMany(static level => level.GetMembers(Declared).OrderBy(static one => one.MetadataToken))
            .Where(one => one is FieldInfo or PropertyInfo && KeyOf(one, type) is not null).DistinctBy(static one => one.Name)
        let key = KeyOf(member, type)!
        let declared = (member as FieldInfo)?.FieldType ?? ((PropertyInfo)member).PropertyType
        orderby key as int?
        select new ShapeMember(
            $"{Show(key)} {member.Name}", HasFormatter(member) ? $"converted {KnownTypes.NameOf(declared)}" : ReferenceTo(declared, 0));

    private string ReferenceTo(Type type, int depth) =>
        Nullable.GetUnderlyingType(type) is { } value ? $"{ReferenceTo(value, depth)}?"
        : TypeReferences.KeywordOf(type) is { } keyword ? keyword
        : Math.Max(depth, TypeReferences.NestingOf(type)) > TypeReferences.MaxNesting ? TypeReferences.TooDeep
        : ItemOf(type) is { } item ? JsonShapes.IsMap(type, item)
            ? $"map<{ArgumentsOf(item, depth)}>"
            : $"{JsonShapes.HeadOf(type)}<{ReferenceTo(item, depth + 1)}>"
        : !KnownTypes.IsLibrary(type) && !KnownTypes.IsOwn(type) ? register(type)
        : KnownTypes.DefinitionOf(type) is { } generic ? $"{TypeReferences.WithoutArity(generic.FullName!)}<{ArgumentsOf(type, depth)}>"
        : type.FullName!;

    private string ArgumentsOf(Type type, int depth) =>
        string.Join(", ", type.GenericTypeArguments.Select(argument => ReferenceTo(argument, depth + 1)));
}
