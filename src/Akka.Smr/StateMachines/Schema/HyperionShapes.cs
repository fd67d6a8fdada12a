using Akka.Serialization;
using Akka.Smr.Values.Serializers;
using Akka.Smr.Values.Types;

namespace Akka.Smr.StateMachines.Schema;

/// <summary>Derives the shapes of types that Hyperion stores from their <see cref="HyperionLayout"/>.</summary>
/// <param name="register">Notes that a type needs a shape, and returns its name.</param>
internal sealed class HyperionShapes(Func<Type, string> register)
{
    private HyperionLayout _layout = new();

    /// <inheritdoc cref="HyperionLayout.Known" />
    public Type[] Known => _layout.Known;

    /// <summary>Returns the type's own name, with assemblies but without their versions.</summary>
    public static string StoredNameOf(Type type) => $"{FullNameOf(type)}, {type.Assembly.GetName().Name}";

    /// <summary>Returns true for Hyperion's serializer, and adopts its settings.</summary>
    public bool Recognizes(Serializer serializer)
    {
        if (HyperionLayout.Of(serializer) is not { } layout)
            return false;
        _layout = layout;
        return true;
    }

    /// <inheritdoc cref="HyperionLayout.Resolve" />
    public Type? Resolve(string storedName) => _layout.Resolve(storedName);

    /// <summary>Adds to an opaque shape what Hyperion stores of the type.</summary>
    public TypeShape Describe(Type type, TypeShape opaque)
    {
        if (_layout.HasSurrogate(type))
            return opaque;
        if (type.IsEnum)
            return opaque with { Kind = ShapeKind.Enum };
        if ((type.IsArray || KnownTypes.IsLibrary(type) ? type : KnownTypes.Implemented(type, typeof(IEnumerable<>))) is { } items)
            return opaque with { Kind = ShapeKind.Collection, Members = [new ShapeMember("Items", ReferenceTo(items))] };
        if (!HyperionLayout.IsStoredByFields(type))
            return opaque;
        if (type.IsAbstract)
            return opaque with { Kind = ShapeKind.Abstract };
        var fields = HyperionLayout.FieldsOf(type);
        return opaque with
        {
            Kind = ShapeKind.Record,
            Members = [.. fields.Select(field => new ShapeMember(field.Names[0], ReferenceTo(field.FieldType)))],
            ReadAs = name => fields.Select(static field => field.Names).OrderBy(names => names[0] != name)
                .FirstOrDefault(names => names.Contains(name))?[0],
        };
    }

    private static string FullNameOf(Type type) =>
        type.GetElementType() is { } element ? FullNameOf(element) + type.Name[element.Name.Length..]
        : type.IsConstructedGenericType
            ? $"{type.GetGenericTypeDefinition().FullName}[[{string.Join("],[", type.GenericTypeArguments.Select(StoredNameOf))}]]"
        : type.FullName ?? type.Name;

    private string ReferenceTo(Type type) =>
        Nullable.GetUnderlyingType(type) is { } value ? $"{ReferenceTo(value)}?"
        : TypeReferences.KeywordOf(type) is { } keyword ? keyword
        : TypeReferences.NestingOf(type) > TypeReferences.MaxNesting ? TypeReferences.TooDeep
        : type.GetElementType() is { } element ? $"{ReferenceTo(element)}[]"
        : !KnownTypes.IsLibrary(type) && !KnownTypes.IsOwn(type) ? register(type)
        : KnownTypes.DefinitionOf(type) is { } definition
            ? $"{TypeReferences.WithoutArity(definition.FullName!)}<{string.Join(", ", type.GenericTypeArguments.Select(ReferenceTo))}>"
        : type.FullName!;
}
